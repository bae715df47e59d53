/** Loads this node's certificates and keys, reloads them when their files change, and reports their expiry. */
@NullMarked
package io.leveret.node.tls;

import org.jspecify.annotations.NullMarked;

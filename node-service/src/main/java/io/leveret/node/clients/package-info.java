/** Protocol-independent connection handling: listeners, logins, limits, flow control and statistics. */
@NullMarked
package io.leveret.node.clients;

import org.jspecify.annotations.NullMarked;

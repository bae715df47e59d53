/** Protocol-independent client handling: listeners, logins, limits, flow control, confirms and consumers. */
@NullMarked
package io.leveret.node.clients;

import org.jspecify.annotations.NullMarked;

/** What a node does for its clients whatever their protocol: listeners, logins, limits, flow control, confirms and consumers. */
@NullMarked
package io.leveret.node.clients;

import org.jspecify.annotations.NullMarked;

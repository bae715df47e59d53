/** Inter-node links: framing, handshake and flow control. Independent of queues. */
@NullMarked
package io.leveret.node.cluster.peer;

import org.jspecify.annotations.NullMarked;

/** STOMP 1.0 to 1.2 over TCP, TLS and WebSocket, on top of the package {@code clients}. */
@NullMarked
package io.leveret.node.stomp;

import org.jspecify.annotations.NullMarked;

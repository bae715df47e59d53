/** The WebSocket transport, which carries the byte stream of a client protocol. */
@NullMarked
package io.leveret.node.clients.websocket;

import org.jspecify.annotations.NullMarked;

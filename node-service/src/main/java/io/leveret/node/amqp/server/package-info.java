/** AMQP 0-9-1 for clients: the handshake, channels and methods, on top of the package {@code clients}. */
@NullMarked
package io.leveret.node.amqp.server;

import org.jspecify.annotations.NullMarked;

/** The AMQP 0-9-1 server: handshake, channels and method dispatch, built on the {@code clients} package. */
@NullMarked
package io.leveret.node.amqp.server;

import org.jspecify.annotations.NullMarked;

/**
 * A blocking AMQP 0-9-1 client for bridges, which passes the properties of messages on as raw bytes. Start with {@link
 * io.leveret.node.amqp.client.ClientConnection}.
 */
@NullMarked
package io.leveret.node.amqp.client;

import org.jspecify.annotations.NullMarked;

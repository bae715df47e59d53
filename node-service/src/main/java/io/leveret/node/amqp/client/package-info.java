/**
 * A blocking AMQP 0-9-1 client for shovels and federation, which forwards message properties as raw bytes. The entry
 * point is {@link io.leveret.node.amqp.client.RemoteBrokerConnection}.
 */
@NullMarked
package io.leveret.node.amqp.client;

import org.jspecify.annotations.NullMarked;

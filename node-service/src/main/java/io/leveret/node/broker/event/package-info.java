/** Broker events, which are published to the exchange {@code amq.rabbitmq.event}. */
@NullMarked
package io.leveret.node.broker.event;

import org.jspecify.annotations.NullMarked;

package io.leveret.system.routing;

import com.rabbitmq.client.BuiltinExchangeType;

/** The exchanges of the workload. */
enum Exchange {
    DEFAULT("", BuiltinExchangeType.DIRECT, true),
    DURABLE_TOPIC("topic.durable", BuiltinExchangeType.TOPIC, true),
    TRANSIENT_TOPIC("topic.transient", BuiltinExchangeType.TOPIC, false),
    DURABLE_FANOUT("fanout.durable", BuiltinExchangeType.FANOUT, true),
    TRANSIENT_FANOUT("fanout.transient", BuiltinExchangeType.FANOUT, false),
    DEAD_LETTERS("dead-letters", BuiltinExchangeType.DIRECT, true);

    final String amqpName;
    final BuiltinExchangeType type;
    final boolean isDurable;

    Exchange(String amqpName, BuiltinExchangeType type, boolean isDurable) {
        this.amqpName = amqpName;
        this.type = type;
        this.isDurable = isDurable;
    }

    static Exchange named(String amqpName) {
        for (Exchange each : values()) {
            if (each.amqpName.equals(amqpName)) {
                return each;
            }
        }
        throw new IllegalArgumentException("unknown exchange: " + amqpName);
    }
}

package io.leveret.system.routing;

/** The exchange and routing key of a publish. */
record Route(Exchange exchange, String key) {
    @Override
    public String toString() {
        return "'" + exchange.amqpName + "' with key '" + key + "'";
    }
}

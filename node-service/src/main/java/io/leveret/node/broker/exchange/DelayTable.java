package io.leveret.node.broker.exchange;

import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.message.DelayHeader;

/** Sends a message with a delay to the exchange's {@link DelayQueue}, and routes others as the inner type does. */
final class DelayTable implements BindingTable {
    /** The argument of the exchange that names the inner type. */
    static final String INNER_TYPE = "x-delayed-type";

    private final String queue;
    private final BindingTable inner;

    DelayTable(ExchangeDefinition exchange, BindingTable inner) {
        this.queue = DelayQueue.name(exchange.name()).value();
        this.inner = inner;
    }

    @Override
    public void match(RoutingInput keys, Matches matches) {
        if (DelayHeader.millis(keys.headers()) > 0) {
            matches.addQueue(queue);
        } else {
            inner.match(keys, matches);
        }
    }
}

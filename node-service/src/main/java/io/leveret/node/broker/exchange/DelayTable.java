package io.leveret.node.broker.exchange;

import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.message.DelayHeader;

/** Routes a message with a delay to the exchange's {@link DelayQueue}, and all others according to the inner type. */
final class DelayTable implements BindingTable {
    /** The exchange argument that specifies the inner type. */
    static final String TYPE_ARG = "x-delayed-type";

    private final String queue;
    private final BindingTable inner;

    DelayTable(ExchangeDefinition exchange, BindingTable inner) {
        this.queue = DelayQueue.nameFor(exchange.name()).value();
        this.inner = inner;
    }

    @Override
    public void match(RoutingInput input, Matches matches) {
        if (DelayHeader.millis(input.headers()) > 0) {
            matches.addQueue(queue);
        } else {
            inner.match(input, matches);
        }
    }
}

package io.leveret.node.broker.exchange;

import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.message.DelayHeader;

/** Routes delayed messages to the exchange's {@link DelayQueue}, and all others according to {@code x-delayed-type}. */
final class DelayTable implements BindingTable {
    /** The exchange argument that specifies how messages are routed, such as "direct" or "topic". */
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

package io.leveret.node.bridge.plan;

import io.leveret.model.ExchangeName;
import io.leveret.model.definition.QueueKind;
import java.util.Map;

/** What a bridge reads at its source. */
public sealed interface SourceSpec {

    /** A queue. If it is missing, it is declared with these properties. */
    record Queue(String name, boolean isDurable, boolean isAutoDelete, Map<String, Object> arguments)
            implements SourceSpec {
        public boolean isStandby() {
            return QueueKind.of(name) == QueueKind.STANDBY;
        }
    }

    /**
     * A queue that is there already. The bridge does not run while it is missing.
     *
     * @param isAutoDelete whether the queue is deleted with its last consumer
     */
    record ExistingQueue(String name, boolean isAutoDelete) implements SourceSpec {}

    /** An exchange, by an exclusive queue that ends with the bridge. */
    record Exchange(String name, String bindingKey, Map<String, Object> queueArguments) implements SourceSpec {}

    /**
     * What an exchange of this cluster would get if it were there. The bridge declares a durable queue, and binds it as
     * the exchange here is bound. Queue and bindings stay while the bridge is interrupted.
     *
     * @param exchange the exchange at the source
     * @param localExchange the exchange of this cluster
     * @param queue the name of the queue, unique for this cluster and exchange
     * @param isDeletedWithBridge whether the queue is deleted when the bridge is no longer wanted
     */
    record FederatedExchange(
            String exchange,
            ExchangeName localExchange,
            String queue,
            Map<String, Object> queueArguments,
            boolean isDeletedWithBridge)
            implements SourceSpec {}
}

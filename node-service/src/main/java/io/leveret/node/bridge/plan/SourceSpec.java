package io.leveret.node.bridge.plan;

import io.leveret.model.ExchangeName;
import io.leveret.model.definition.QueueKind;
import java.util.Map;

/** The queue or exchange that a bridge consumes from. */
public sealed interface SourceSpec {
    /** Returns whether a bridge that changes to this source may clean up after the previous one. */
    default boolean supersedes(SourceSpec previous) {
        return !equals(previous);
    }

    /** A queue. If it is missing, it is declared with these properties. */
    record Queue(String name, boolean isDurable, boolean isAutoDelete, Map<String, Object> arguments)
            implements SourceSpec {
        public boolean isStandby() {
            return QueueKind.of(name) == QueueKind.STANDBY;
        }
    }

    /** A queue that must already exist. The bridge does not run while it is missing. */
    record ExistingQueue(String name, boolean isAutoDelete) implements SourceSpec {}

    /** An exchange, consumed through an exclusive queue that is deleted when the bridge stops. */
    record Exchange(String name, String bindingKey, Map<String, Object> queueArguments) implements SourceSpec {}

    /**
     * The upstream side of a federated exchange. The bridge declares a durable queue at the source, with the same
     * bindings as the local exchange. The queue and its bindings survive an interruption of the bridge.
     *
     * @param exchange the exchange at the source
     * @param localExchange the exchange in this cluster
     * @param queue the name of the queue, unique to this cluster and exchange
     * @param isDeletedWithBridge whether the queue is deleted when the bridge is removed
     */
    record FederatedExchange(
            String exchange,
            ExchangeName localExchange,
            String queue,
            Map<String, Object> queueArguments,
            boolean isDeletedWithBridge)
            implements SourceSpec {
        @Override
        public boolean supersedes(SourceSpec previous) {
            return isDeletedWithBridge && !equals(previous);
        }
    }
}

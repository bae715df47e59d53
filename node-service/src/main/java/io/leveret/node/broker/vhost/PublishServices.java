package io.leveret.node.broker.vhost;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.Expectations;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.Unroutable;
import io.leveret.node.runtime.MessagePool;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The node-level services that publishing depends on.
 *
 * @param node the node's name in traces
 * @param blockedReason returns the reason why a vhost's publishers are blocked, or null if they are not
 * @param totals thread-safe counters for the publishers that have none of their own
 */
public record PublishServices(
        String node,
        int maxMessageBytes,
        ReplyRoutes replies,
        Function<VhostName, @Nullable String> blockedReason,
        PublishRecorder totals,
        UnroutableRecorder unroutable,
        MessagePool memory) {
    /** Records an unroutable message whose publisher is not notified. */
    void recordDropped(ExchangeName exchange, Message message, boolean isForTopic) {
        boolean isUnwanted = Expectations.isUnwanted(exchange, message.routingKey(), isForTopic);
        unroutable.add(exchange, message, isUnwanted ? Unroutable.UNWANTED : Unroutable.LOST);
    }

    @FunctionalInterface
    public interface PublishRecorder {
        void recordPublish(VhostName vhost, String exchange, int queueCount);
    }

    /** Records messages that reached no queue. Thread-safe. */
    @FunctionalInterface
    public interface UnroutableRecorder {
        void add(ExchangeName exchange, Message message, Unroutable fate);
    }
}

package io.leveret.node.broker.vhost;

import io.leveret.model.VhostName;
import io.leveret.node.runtime.MessagePool;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What publishing needs of the node.
 *
 * @param node its name in traces
 * @param blockedReason why the publishers of a vhost are blocked; null while they are not
 * @param totals counts for the publishers that have no counters of their own. Any thread
 */
public record PublishServices(
        String node,
        int maxMessageBytes,
        ReplyRoutes replies,
        Function<VhostName, @Nullable String> blockedReason,
        PublishRecorder totals,
        MessagePool memory) {
    /** Counts publishes. */
    @FunctionalInterface
    public interface PublishRecorder {
        void recordPublish(VhostName vhost, String exchange, int queueCount);
    }
}

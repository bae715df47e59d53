package io.leveret.node.cluster.replication.context;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.MessageCopy;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Fetches messages from other replicas when the local copy is unreadable. */
public interface BodyFetcher {
    /**
     * @param copy the message, or null if no node returned it
     * @param isDefinitive if there is no message, whether every queried node responded that it does not have it
     */
    record FetchResult(@Nullable MessageCopy copy, boolean isDefinitive) {}

    /** Queries the nodes one at a time. The callback may run on any executor. */
    void fetch(long incarnation, MessageId id, List<NodeName> nodes, Consumer<FetchResult> callback);
}

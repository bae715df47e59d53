package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.Outcome;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The cluster's replicated metadata, as far as this node has applied it. Thread-safe. */
public interface MetadataStore extends Definitions {
    /** Returns the latest metadata image that this node has applied. Never blocks. */
    ClusterImage cluster();

    /**
     * Proposes a command. The stage completes when the command is committed and this node's {@link #cluster} reflects
     * it. On timeout it fails with {@link io.leveret.node.broker.definitions.DefinitionsUnavailableException}, and the
     * command may still take effect.
     */
    CompletionStage<Outcome> propose(ClusterCommand command);

    /** Proposes a command on behalf of a user. The author is only used in events. */
    default CompletionStage<Outcome> propose(ClusterCommand command, String author) {
        return propose(command);
    }

    /** Returns a future of metadata that includes every command acknowledged by any node before this call. */
    CompletionStage<ClusterImage> clusterUpToDate();

    /** Adds a listener for every command that is applied from now on, in order. */
    @SuppressWarnings("overloads") // the two listener types have different parameters, so a lambda is never ambiguous
    void addListener(MetadataListener listener);

    /** Adds a listener that runs before a command is visible in {@link #cluster}, to set up dependent state. */
    void addEarlyListener(MetadataListener listener);

    /** Adds a listener that is notified when this node loses or regains a majority. */
    void addMajorityListener(MajorityListener listener);

    /** Completes when a removed node no longer counts towards the majority, or has become a member again. */
    CompletionStage<?> whenVoterRemoved(NodeName node);

    DefinitionLimits limits();

    NodeName localNode();

    /** Returns the node's boot number, which is incremented on each process start and persisted before use. */
    long boot();

    UUID storeId();

    /** Returns the last known Raft leader, or null during an election or without a majority. */
    @Nullable
    NodeName raftLeader();

    /** Registers a callback for each new Raft leader. It must not block. */
    default void addRaftLeaderListener(Runnable task) {}

    /** Reports a node that has stopped responding. If it leads Raft, that may start an election. Does not block. */
    default void onNodeSilent(NodeName node) {}

    /** Whether this node is the Raft leader. A hint only, because Raft checks each proposal anyway. */
    default boolean isRaftLeader() {
        return localNode().equals(raftLeader());
    }

    /** Whether this node, as Raft leader, had a response from the given node in about the last second. A hint only. */
    boolean hasRecentResponseFrom(NodeName node);

    /** Returns false if the Raft majority has been unreachable for the pause-after timeout, until it is back. */
    boolean hasMajority();
}

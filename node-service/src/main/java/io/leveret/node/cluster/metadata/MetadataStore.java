package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.Outcome;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The metadata of the cluster: what the nodes have agreed on, as far as this node has applied it. Any thread. */
public interface MetadataStore extends Definitions {
    /** The newest image that this node has applied. Never waits. */
    ClusterImage cluster();

    /**
     * Proposes a command. The stage completes when the command is agreed and {@link #cluster} of this node contains its
     * effect. It fails with {@link io.leveret.node.broker.definitions.DefinitionsUnavailableException} when there is no
     * answer in time. The command may still take effect then.
     */
    CompletionStage<Outcome> propose(ClusterCommand command);

    /** An image that contains every command that any node answered before this call. */
    CompletionStage<ClusterImage> clusterUpToDate();

    /** Adds a listener for every command that is applied from now on, in order. */
    @SuppressWarnings("overloads") // the two listeners take different records, so no lambda fits both
    void addListener(MetadataListener listener);

    /** Adds a listener that runs before {@link #cluster} shows a command, for what must exist as soon as it does. */
    void addEarlyListener(MetadataListener listener);

    /** Adds a listener that hears when this node loses or regains a majority. */
    void addMajorityListener(MajorityListener listener);

    /** Completes when a node that was forgotten no longer counts for the majority, or is a member again. */
    CompletionStage<?> whenVoterRemoved(NodeName node);

    /** The limits that this node applies to new definitions. */
    DefinitionLimits limits();

    NodeName localNode();

    /** The boot of this process. It is raised at each start, and is on disk before it is used. */
    long boot();

    /** The id of this node's data directory. */
    UUID storeId();

    /** The Raft leader as far as this node knows; null during an election, or without a majority. */
    @Nullable
    NodeName raftLeader();

    /** Adds a task that runs when there is a new Raft leader. It must not block. */
    default void addRaftLeaderListener(Runnable task) {}

    /** Whether this node is the Raft leader. A hint only, because Raft checks each proposal anyway. */
    default boolean isRaftLeader() {
        return localNode().equals(raftLeader());
    }

    /** Whether another node has answered this one as its Raft leader within the last second or so. A hint only. */
    boolean hasRecentResponseFrom(NodeName node);

    /** False after the pause-after time without a Raft majority, until there is one again. */
    boolean hasMajority();
}

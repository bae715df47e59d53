package io.leveret.node.broker.definitions;

import io.leveret.model.NodeName;
import io.leveret.model.definition.HaMode;
import io.leveret.model.definition.QueueDefinition;
import java.util.List;

/**
 * What the ha-* keys of an effective policy ask for.
 *
 * @param count replicas for {@code exactly}, else 0
 * @param nodes listed nodes for {@code nodes}, else empty
 * @param syncBatchSize messages; 0: the node's own default
 * @param isPromotedOnShutdown whether an unsynchronised mirror may lead after a clean stop
 * @param isPromotedOnFailure whether an unsynchronised mirror may lead after a failure
 * @param minInSync publishes are refused while fewer replicas are in sync
 * @param isLostReplaced whether {@code exactly} makes a new mirror elsewhere when a node goes down
 */
public record MirroringPolicy(
        HaMode mode,
        int count,
        List<NodeName> nodes,
        boolean isSyncAutomatic,
        int syncBatchSize,
        boolean isPromotedOnShutdown,
        boolean isPromotedOnFailure,
        int minInSync,
        boolean isLostReplaced) {
    private static final int QUORUM_COPIES = 3;

    /**
     * What a quorum queue gets, whatever the policies ask for: three copies, or as many as its {@code
     * x-quorum-initial-group-size}. A publish needs more than half of them.
     */
    static MirroringPolicy ofQuorumQueue(QueueDefinition queue) {
        int copies = queue.arguments().get("x-quorum-initial-group-size") instanceof Number size
                ? (int) Math.max(1, Math.min(Short.MAX_VALUE, size.longValue()))
                : QUORUM_COPIES;
        return new MirroringPolicy(HaMode.EXACTLY, copies, List.of(), true, 0, false, false, copies / 2 + 1, true);
    }

    /** How many replicas must be in sync for a publish to this queue, in a cluster of so many data nodes. */
    public int neededInSync(QueueDefinition queue, int members) {
        // A smaller cluster has fewer copies of a quorum queue, and needs more than half of those.
        return queue.isQuorum() ? Math.min(minInSync, members / 2 + 1) : minInSync;
    }
}

package io.leveret.model.definition;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.model.ShortString;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
    private static final int DEFAULT_QUORUM_REPLICAS = 3;

    /** What the merged keys of the policies ask for; null without a known {@code ha-mode}. */
    public static @Nullable MirroringPolicy of(Map<String, Object> keys) {
        HaMode mode = keys.get(PolicyKeys.HA_MODE) instanceof String modeName
                ? HaMode.of(modeName).orElse(null)
                : null;
        if (mode == null) {
            return null;
        }
        Object params = keys.get(PolicyKeys.HA_PARAMS);
        int count = mode == HaMode.EXACTLY ? toInt(params, 0) : 0;
        List<NodeName> nodes = mode == HaMode.NODES && params instanceof List<?> list
                ? list.stream()
                        .filter(String.class::isInstance)
                        .map(String.class::cast)
                        .filter(name -> !name.isEmpty() && ShortString.fits(name))
                        .distinct()
                        .map(NodeName::new)
                        .toList()
                : List.of();
        // After a merge, the parameters may come from another policy than the mode, and not fit to it. Then there is no
        // mirroring.
        if ((mode == HaMode.EXACTLY && count < 1) || (mode == HaMode.NODES && nodes.isEmpty())) {
            return null;
        }
        return new MirroringPolicy(
                mode,
                count,
                nodes,
                "automatic".equals(keys.get(PolicyKeys.HA_SYNC_MODE)),
                toInt(keys.get(PolicyKeys.HA_SYNC_BATCH_SIZE), 0),
                "always".equals(keys.get(PolicyKeys.HA_PROMOTE_ON_SHUTDOWN)),
                !"when-synced".equals(keys.get(PolicyKeys.HA_PROMOTE_ON_FAILURE)),
                toInt(keys.get(PolicyKeys.HA_MIN_IN_SYNC), 1),
                !Boolean.FALSE.equals(keys.get(PolicyKeys.HA_REPLACE_LOST)));
    }

    private static int toInt(@Nullable Object value, int defaultValue) {
        return value instanceof Number number
                ? (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, number.longValue()))
                : defaultValue;
    }

    /**
     * What a quorum queue gets, whatever the policies ask for: three copies, or as many as its {@code
     * x-quorum-initial-group-size}. A publish needs more than half of them.
     */
    public static MirroringPolicy ofQuorumQueue(Map<String, Object> arguments) {
        int replicaCount = arguments.get("x-quorum-initial-group-size") instanceof Number size
                ? (int) Math.max(1, Math.min(Short.MAX_VALUE, size.longValue()))
                : DEFAULT_QUORUM_REPLICAS;
        return new MirroringPolicy(
                HaMode.EXACTLY, replicaCount, List.of(), true, 0, false, false, Majority.of(replicaCount), true);
    }

    /** Whether it asks for more than one replica, whatever nodes the cluster has. */
    public boolean asksForMirrors() {
        return mode == HaMode.ALL || count > 1 || nodes.size() > 1;
    }

    /** How many replicas must be in sync for a publish to be accepted, in a cluster of so many data nodes. */
    public int neededInSync(boolean isQuorum, int dataNodeCount) {
        // A smaller cluster has fewer copies of a quorum queue, and needs more than half of those.
        return isQuorum ? Math.min(minInSync, Majority.of(dataNodeCount)) : minInSync;
    }

    /** How many replicas stay in sync however far they lag, if a publish needs so many. */
    public static int keptByEviction(int neededInSync) {
        return Math.max(2, neededInSync);
    }

    /**
     * Whether a mirror that lacks messages may become the leader when none is in sync.
     *
     * @param policy null for a queue that still has mirrors after its policy was removed
     * @param isShutdown whether the leader's node was stopped on purpose, and has not failed
     */
    public static boolean promotesUnsynchronised(@Nullable MirroringPolicy policy, boolean isShutdown) {
        if (policy == null) {
            return !isShutdown;
        }
        return policy.isPromotedOnFailure && (!isShutdown || policy.isPromotedOnShutdown);
    }
}

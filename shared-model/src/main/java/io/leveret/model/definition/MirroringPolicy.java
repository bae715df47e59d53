package io.leveret.model.definition;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.model.ShortString;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The mirroring settings defined by the ha-* keys of an effective policy.
 *
 * @param count the number of replicas for {@code exactly}, otherwise 0
 * @param nodes the listed nodes for {@code nodes}, otherwise empty
 * @param syncBatchSize in messages; 0 for the node's default
 * @param isPromotedOnShutdown whether an unsynchronised mirror may be promoted after a clean stop
 * @param isPromotedOnFailure whether an unsynchronised mirror may be promoted after a failure
 * @param minInSync publishes are refused while fewer replicas are in sync
 * @param isLostReplaced whether {@code exactly} creates a new mirror elsewhere when a node goes down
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

    /** Parses the merged policy keys. Returns null if they have no valid {@code ha-mode} and parameters. */
    public static @Nullable MirroringPolicy of(Map<String, Object> keys) {
        HaMode mode = keys.get(PolicyKey.HA_MODE.key()) instanceof String modeName
                ? HaMode.of(modeName).orElse(null)
                : null;
        if (mode == null) {
            return null;
        }
        Object params = keys.get(PolicyKey.HA_PARAMS.key());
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
        // Disable mirroring if ha-params does not fit ha-mode, as when one of them comes from an operator policy.
        if ((mode == HaMode.EXACTLY && count < 1) || (mode == HaMode.NODES && nodes.isEmpty())) {
            return null;
        }
        return new MirroringPolicy(
                mode,
                count,
                nodes,
                "automatic".equals(keys.get(PolicyKey.HA_SYNC_MODE.key())),
                toInt(keys.get(PolicyKey.HA_SYNC_BATCH_SIZE.key()), 0),
                "always".equals(keys.get(PolicyKey.HA_PROMOTE_ON_SHUTDOWN.key())),
                !"when-synced".equals(keys.get(PolicyKey.HA_PROMOTE_ON_FAILURE.key())),
                toInt(PolicyKey.HA_MIN_IN_SYNC.valueIn(keys), 1),
                !Boolean.FALSE.equals(PolicyKey.HA_REPLACE_LOST.valueIn(keys)));
    }

    private static int toInt(@Nullable Object value, int defaultValue) {
        return value instanceof Number number
                ? (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, number.longValue()))
                : defaultValue;
    }

    /**
     * Returns the settings of a quorum queue, regardless of policies: three replicas, unless
     * {@code x-quorum-initial-group-size} is set. A publish requires a majority of the replicas to be in sync.
     */
    public static MirroringPolicy ofQuorumQueue(Map<String, Object> arguments) {
        int count = arguments.get(PolicyKey.QUORUM_INITIAL_GROUP_SIZE.argument()) instanceof Number size
                ? (int) Math.max(1, Math.min(Short.MAX_VALUE, size.longValue()))
                : DEFAULT_QUORUM_REPLICAS;
        return ofQuorumQueue(count, Majority.of(count));
    }

    /** Returns the settings of a quorum queue with {@code count} replicas. */
    public static MirroringPolicy ofQuorumQueue(int count, int minInSync) {
        return new MirroringPolicy(HaMode.EXACTLY, count, List.of(), true, 0, false, false, minInSync, true);
    }

    /** Returns whether the policy requests more than one replica, regardless of the cluster's size. */
    public boolean asksForMirrors() {
        return mode == HaMode.ALL || count > 1 || nodes.size() > 1;
    }

    /** Returns how many replicas must be in sync to accept a publish. {@code dataNodes} excludes witness nodes. */
    public int neededInSync(boolean isQuorum, int dataNodes) {
        // A quorum queue has at most one replica per node, so a small cluster lowers the required majority.
        return isQuorum ? Math.min(minInSync, Majority.of(dataNodes)) : minInSync;
    }

    /** Returns the minimum size of the in-sync set, below which lagging replicas are no longer evicted. */
    public static int keptByEviction(int neededInSync) {
        return Math.max(2, neededInSync);
    }

    /**
     * Returns whether an unsynchronised mirror may be promoted after a deliberate stop or a failure, if no mirror is in
     * sync. {@code policy} is null for a queue that still has mirrors after its policy was removed.
     */
    public static boolean promotesUnsynchronised(@Nullable MirroringPolicy policy, boolean isShutdown) {
        if (policy == null) {
            return !isShutdown;
        }
        return policy.isPromotedOnFailure && (!isShutdown || policy.isPromotedOnShutdown);
    }
}

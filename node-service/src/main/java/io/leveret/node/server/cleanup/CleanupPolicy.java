package io.leveret.node.server.cleanup;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.safety.AtRiskQueue;
import io.leveret.node.config.CleanupSettings;
import io.leveret.node.server.cleanup.KeepReason.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether node cleanup may forget a member that is down. The member must be unlisted and silent at every check
 * of a grace period, because DNS may drop a node while it restarts. Forgetting it must not lose a message.
 * Deterministic. Not thread-safe. Holds one entry per member.
 */
final class CleanupPolicy {
    private static final int MAX_LISTED_QUEUES = 5;

    private final CleanupSettings settings;
    private final Duration gracePeriod;
    private final Map<NodeName, Long> graceDeadlines = new HashMap<>();

    CleanupPolicy(CleanupSettings settings, Duration netTickTime) {
        this.settings = settings;
        this.gracePeriod = settings.interval().compareTo(netTickTime) > 0 ? settings.interval() : netTickTime;
    }

    /**
     * Returns the reason to keep the member, or null if it may be forgotten.
     *
     * @param isResponding tests whether a member's process responds, as it does while its broker starts or is stopped
     */
    @Nullable
    KeepReason check(
            ClusterImage image, NodeName member, MemberListing listing, Predicate<NodeName> isResponding, long now) {
        KeepReason present = listing.reasonToKeep(member);
        // A failed lookup is not worth a warning while the member is starting.
        boolean needsProbe =
                present == null || (settings.isForgetting() && present.kind().needsOperator());
        if (needsProbe && isResponding.test(member)) {
            present = new KeepReason(Kind.RESPONDING, "its process responds");
        }
        if (present != null) {
            graceDeadlines.remove(member);
            return present;
        }
        if (now - graceDeadlines.computeIfAbsent(member, key -> now + gracePeriod.toNanos()) < 0) {
            return new KeepReason(
                    Kind.GRACE_PERIOD,
                    "it may be restarting. Peer discovery no longer lists it, and it has " + gracePeriod.toSeconds()
                            + " seconds to return");
        }
        return checkRemoval(image, member);
    }

    private @Nullable KeepReason checkRemoval(ClusterImage image, NodeName member) {
        String unlisted = ". Peer discovery no longer lists it, but it counts towards the majority";
        String command = "'leveretctl forget_cluster_node " + member + "'";
        if (!settings.isForgetting()) {
            return new KeepReason(
                    Kind.ONLY_LOG_WARNING,
                    "cluster_formation.node_cleanup.only_log_warning is not false" + unlisted + " until you run "
                            + command);
        }
        if (!image.isEnabled(Feature.NODE_CLEANUP)) {
            return new KeepReason(
                    Kind.FLAG_DISABLED,
                    "the feature flag " + Feature.NODE_CLEANUP.flag() + " needs all members to be upgraded" + unlisted
                            + " until you run " + command);
        }
        List<AtRiskQueue> atRisk = AtRiskQueue.of(image, member);
        if (atRisk.isEmpty()) {
            return checkNotAwaited(image, member, unlisted + ". Start it, or run " + command);
        }
        return new KeepReason(
                Kind.MESSAGES_AT_RISK,
                "confirmed messages could go missing from "
                        + atRisk.stream()
                                .limit(MAX_LISTED_QUEUES)
                                .map(AtRiskQueue::queue)
                                .toList()
                        + (atRisk.size() > MAX_LISTED_QUEUES
                                ? " and " + (atRisk.size() - MAX_LISTED_QUEUES) + " more"
                                : "")
                        + unlisted + ". Start it, or give the messages up with 'leveretctl forget_cluster_node --force "
                        + member + "'");
    }

    /** Keeps every member that could revive a leaderless queue, because only an operator knows which will return. */
    private static @Nullable KeepReason checkNotAwaited(ClusterImage image, NodeName member, String advice) {
        for (QueuePlacement queue : image.placements().values()) {
            Replica replica = queue.replica(member);
            if (queue.leader() == null && replica != null && (replica.isHolder() || replica.isEligible())) {
                return new KeepReason(
                        Kind.MESSAGES_AT_RISK, "queue " + queue.queue() + " has no leader, and it could lead" + advice);
            }
        }
        return null;
    }

    /** Restarts the grace period of the matching members, because they may have been up since their last check. */
    void restartGracePeriods(Predicate<NodeName> members) {
        graceDeadlines.keySet().removeIf(members);
    }

    /** Returns the delay until the next check: the interval, or less if a grace period ends earlier. */
    long nanosUntilNextCheck(long lastCheck, long now) {
        return graceDeadlines.values().stream()
                .filter(deadline -> deadline - lastCheck > 0)
                .mapToLong(deadline -> Math.max(0, deadline - now))
                .reduce(settings.interval().toNanos(), Math::min);
    }
}

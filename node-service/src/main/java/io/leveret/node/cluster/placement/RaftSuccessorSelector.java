package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a Raft leader at one end of a broken link hands over to a node that reaches all others, which keeps the
 * other end in the cluster. It does so only if every queue can then have a leader that all nodes reach. Otherwise it is
 * better that the other end pauses, because its clients then reconnect to nodes that can serve them. Deterministic. Not
 * thread-safe.
 */
public final class RaftSuccessorSelector {
    /** Nodes notice a peer's failure or return up to two rounds apart, which resembles a broken link. */
    static final int REQUIRED_ROUNDS = 4;

    /** Rounds between attempts. Raft accepts no commands during a transfer, even one that fails. */
    static final int RETRY_ROUNDS = 10;

    private final NodeName self;
    private int partitionedRounds;
    private int roundsUntilRetry;
    private @Nullable QueuePlacement lastStranded;

    public RaftSuccessorSelector(NodeName self) {
        this.self = self;
    }

    /**
     * Returns the node that should lead Raft, or null for no change. Called after each round of {@link LinkTracker}.
     *
     * @param isFollowing whether a node responds to this one as its Raft leader; always false on a follower
     */
    public @Nullable NodeName onRound(ClusterImage image, LinkMap links, Predicate<NodeName> isFollowing) {
        List<ClusterNode> running = image.nodes().values().stream()
                .filter(node -> node.isLive() || links.isResponding(node.name()))
                .toList();
        List<NodeName> names = running.stream().map(ClusterNode::name).toList();
        List<NodeName> dataNodes = running.stream()
                .filter(node -> !node.isWitness())
                .map(ClusterNode::name)
                .toList();
        boolean isPartitioned = dataNodes.stream()
                .anyMatch(node -> links.isResponding(node) && !links.reaches(self, node) && !isFollowing.test(node));
        partitionedRounds = isPartitioned ? Math.min(partitionedRounds + 1, REQUIRED_ROUNDS) : 0;
        roundsUntilRetry = Math.max(0, roundsUntilRetry - 1);
        if (partitionedRounds < REQUIRED_ROUNDS || roundsUntilRetry > 0) {
            return null;
        }
        List<NodeName> fullyConnected = dataNodes.stream()
                .filter(node -> image.isLive(node) && !image.isDraining(node) && links.reachesAll(node, dataNodes))
                .toList();
        NodeName successor = fullyConnected.stream()
                .filter(node -> links.reachesAll(node, names) && isFollowing.test(node))
                .findFirst()
                .orElse(null);
        if (successor == null || findStrandedQueue(image, fullyConnected) != null) {
            return null;
        }
        roundsUntilRetry = RETRY_ROUNDS;
        return successor;
    }

    /** Checks the last result first, so that a lasting partition does not scan all queues in every round. */
    private @Nullable QueuePlacement findStrandedQueue(ClusterImage image, List<NodeName> fullyConnected) {
        QueuePlacement previous = lastStranded == null ? null : image.placement(lastStranded.incarnation());
        if (previous == null || !isStranded(previous, fullyConnected)) {
            lastStranded = image.placements().values().stream()
                    .filter(queue -> isStranded(queue, fullyConnected))
                    .findAny()
                    .orElse(null);
        }
        return lastStranded;
    }

    private static boolean isStranded(QueuePlacement queue, List<NodeName> fullyConnected) {
        return fullyConnected.stream().noneMatch(queue::isInSync);
    }
}

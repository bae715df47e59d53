package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TemporaryQueues;
import io.leveret.node.broker.definitions.PolicyMatchers;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The safety of the queues in one image of the metadata. A {@link Forecast} compares two. Pure. One thread. */
public final class Safety {
    private final ClusterImage image;
    private final int dataNodes;
    private final PolicyMatchers policies = new PolicyMatchers();

    public Safety(ClusterImage image) {
        this.image = image;
        this.dataNodes = image.dataNodeCount();
    }

    ClusterImage image() {
        return image;
    }

    public boolean hasMajority(Collection<NodeName> voters) {
        return 2 * voters.stream().filter(image::isLive).count() > voters.size();
    }

    /** The absent nodes that may have messages which the leader lacks. With any, the queue is <em>incomplete</em>. */
    public List<NodeName> messagesOn(QueuePlacement queue) {
        return queue.abandoned().stream().filter(node -> !image.isLive(node)).toList();
    }

    /** The incomplete queues, by each node whose disk they need. */
    public Map<NodeName, List<QueueName>> incomplete() {
        Map<NodeName, List<QueueName>> byNode = new TreeMap<>();
        if (!image.nodes().values().stream().allMatch(ClusterNode::isLive)) {
            for (QueuePlacement queue : image.placements().values()) {
                messagesOn(queue)
                        .forEach(node -> byNode.computeIfAbsent(node, first -> new ArrayList<>())
                                .add(queue.queue()));
            }
        }
        return byNode;
    }

    /** Whether the queue has a mirror, or should have one. */
    boolean isMirrored(QueuePlacement queue) {
        return queue.replicas().size() > 1 || asksForMirrors(queue);
    }

    /** In a cluster of one data node, no policy does. */
    public boolean asksForMirrors(QueuePlacement queue) {
        MirroringPolicy policy = mirroring(queue);
        return policy != null && policy.asksForMirrors() && dataNodes > 1;
    }

    /** Whether it is mirrored, and yet only its leader has all messages. */
    public boolean isUnprotected(QueuePlacement queue) {
        return liveInSync(queue) < 2 && isMirrored(queue);
    }

    /**
     * Whether a mirror on one of these nodes would stay without the queue's backlog until an operator synchronises it.
     *
     * @param target the nodes that should hold the queue, whether they have a replica yet or not
     */
    public boolean needsManualSync(QueuePlacement queue, List<NodeName> target) {
        MirroringPolicy policy = mirroring(queue);
        return policy != null && !policy.isSyncAutomatic() && unsynchronised(queue, target) > 0;
    }

    /** How many of these nodes run, and lack the queue's backlog. */
    public long unsynchronised(QueuePlacement queue, List<NodeName> target) {
        return target.stream()
                .filter(node -> image.isLive(node) && !queue.isInSync(node))
                .count();
    }

    /** Whether a quorum queue, or one with {@code ha-min-in-sync}, has too few replicas in sync to accept a publish. */
    boolean lacksQuorum(QueuePlacement queue) {
        MirroringPolicy policy = mirroring(queue);
        boolean isQuorum = definition(queue).isQuorum();
        return policy != null
                && (isQuorum || policy.minInSync() > 1)
                && liveInSync(queue) < policy.neededInSync(isQuorum, dataNodes);
    }

    boolean isTemporary(QueuePlacement queue) {
        QueueDefinition it = definition(queue);
        return !isMirrored(queue)
                && TemporaryQueues.includes(it.isExclusive(), it.isDurable(), it.isAutoDelete(), it.arguments());
    }

    private long liveInSync(QueuePlacement queue) {
        return queue.replicas().stream()
                .filter(each -> each.isInSync() && image.isLive(each.node()))
                .count();
    }

    private @Nullable MirroringPolicy mirroring(QueuePlacement queue) {
        return policies.forQueue(image.definitions(), definition(queue)).mirroring();
    }

    private QueueDefinition definition(QueuePlacement queue) {
        return Objects.requireNonNull(image.definitions().queue(queue.queue()), "the placement is from another image");
    }
}

package io.leveret.node.control.view;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.QueueGroup;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.control.spi.LocalLeaders.MirrorProgress;
import io.leveret.node.metrics.QueueFault;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Groups queues with identical attributes for the UI's queue list, without querying any queue. The admin rates each
 * group once. A cache of the whole list would be stale exactly when a node fails. Deterministic.
 */
public final class QueueGroups {
    private QueueGroups() {}

    /** The attributes shared by all queues in a group. */
    private record GroupKey(
            Flags flags,
            @Nullable String policy,
            List<String> inheritedPolicies,
            @Nullable String operatorPolicy,
            @Nullable MirroringPolicy mirroring,
            boolean isPaused,
            @Nullable Shape placementShape,
            Map<NodeName, MirrorProgress> progress,
            Map<String, QueueFault> faults) {}

    /** A queue's flags and argument names. Most argument values are ignored, since they often differ per queue. */
    private record Flags(
            QueueKind kind,
            boolean isDurable,
            boolean isExclusive,
            boolean isAutoDelete,
            QueueType type,
            @Nullable Object quorumSize,
            Set<String> arguments) {
        static Flags of(QueueDefinition queue) {
            return new Flags(
                    queue.kind(),
                    queue.isDurable(),
                    queue.isExclusive(),
                    queue.isAutoDelete(),
                    queue.type(),
                    queue.arguments().get(PolicyKey.QUORUM_INITIAL_GROUP_SIZE.argument()),
                    queue.arguments().keySet());
        }
    }

    /** A queue's replica assignment without its unique ids, so that queues on the same nodes compare as equal. */
    private record Shape(@Nullable NodeName leader, boolean isOpened, boolean isStopped, List<Replica> replicas) {
        static Shape of(QueuePlacement placement) {
            List<Replica> replicas = new ArrayList<>(placement.replicas().size());
            for (Replica replica : placement.replicas()) {
                replicas.add(new Replica(
                        replica.node(),
                        0,
                        0,
                        replica.isInSync(),
                        replica.isHolder(),
                        replica.isEligible(),
                        replica.isAbandoned(),
                        replica.isRedundant()));
            }
            return new Shape(placement.leader(), placement.isOpened(), placement.isStopped(), replicas);
        }
    }

    public static List<QueueGroup> of(
            ClusterImage image, QueueViews views, Map<QueueName, Map<NodeName, MirrorProgress>> progress) {
        List<QueueGroup> allGroups = new ArrayList<>();
        for (VhostName vhost : image.definitions().vhosts().keySet()) {
            PolicyMatcher matcher = ClusterView.policyMatcher(image, vhost);
            Map<GroupKey, QueueGroup> groups = new LinkedHashMap<>();
            for (QueueDefinition queue : image.definitions().allQueues(vhost).values()) {
                EffectivePolicy policy = matcher.forQueue(image.definitions(), queue);
                QueuePlacement placement = image.placement(queue.name());
                GroupKey groupKey = new GroupKey(
                        Flags.of(queue),
                        policy.policy(),
                        policy.inherited(),
                        policy.operatorPolicy(),
                        policy.mirroring(),
                        image.definitions().pause(queue.name()) != null,
                        placement == null ? null : Shape.of(placement),
                        progress.getOrDefault(queue.name(), Map.of()),
                        views.faults(queue.name()));
                groups.computeIfAbsent(
                                groupKey, key -> new QueueGroup(views.view(queue, key.progress()), new ArrayList<>()))
                        .names()
                        .add(queue.name().value());
            }
            allGroups.addAll(groups.values());
        }
        return allGroups;
    }
}

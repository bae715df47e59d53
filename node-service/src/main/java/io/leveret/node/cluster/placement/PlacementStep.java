package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterCommand.AddReplica;
import io.leveret.node.cluster.metadata.ClusterCommand.ForceLeader;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.ClusterCommand.RemoveReplica;
import io.leveret.node.cluster.metadata.QueuePlacement;
import org.jspecify.annotations.Nullable;

/** One step towards a queue's desired placement. */
public sealed interface PlacementStep {
    /** @param successorOf the leader from which the new mirror would take over, or null if an older mirror would */
    record Add(NodeName node, @Nullable NodeName successorOf) implements PlacementStep {
        public AddReplica.Step toCommandStep(QueuePlacement queue) {
            return new AddReplica.Step(queue.incarnation(), node, queue.version());
        }
    }

    /** Forces the most up-to-date replica to become the leader, regardless of the policy. */
    record Force() implements PlacementStep {
        public ForceLeader toCommand(QueuePlacement queue) {
            return new ForceLeader(queue.incarnation());
        }
    }

    /** Makes another member of the in-sync set the leader. */
    record Lead(NodeName node) implements PlacementStep {
        public Move.Step toCommandStep(QueuePlacement queue) {
            return new Move.Step(queue.incarnation(), node, queue.epoch(), queue.version());
        }
    }

    record Remove(NodeName node) implements PlacementStep {
        public RemoveReplica.Step toCommandStep(QueuePlacement queue) {
            return new RemoveReplica.Step(queue.incarnation(), node, queue.version(), false);
        }
    }
}

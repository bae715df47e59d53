package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import java.util.ArrayList;
import java.util.List;

/** A queue of which one node has messages that no other node has. They are lost when that node is forgotten. */
public record OnlyCopy(QueueName queue, Kind kind) {
    /** What the other nodes have of the queue. */
    public enum Kind {
        /** Nothing, and no policy asks for more. */
        UNMIRRORED,
        /** Nothing, although a policy asks for mirrors. */
        NO_MIRROR,
        /** A replica that may lack messages. */
        NOT_IN_SYNC
    }

    /** Those of a node that is down, by name. */
    public static List<OnlyCopy> of(ClusterImage image, NodeName node) {
        ClusterEdit view = new ClusterEdit(image, image.index());
        List<OnlyCopy> found = new ArrayList<>();
        for (QueuePlacement each : image.placements().values()) {
            Replica own = each.replica(node);
            if (own == null) {
                continue;
            }
            if (each.replicas().size() == 1) {
                found.add(new OnlyCopy(
                        each.queue(), view.mirroring(each.queue()) == null ? Kind.UNMIRRORED : Kind.NO_MIRROR));
            } else if (own.isAbandoned()
                    || each.replicas().stream().noneMatch(other -> !other.equals(own) && other.isHolder())) {
                found.add(new OnlyCopy(each.queue(), Kind.NOT_IN_SYNC));
            }
        }
        return found;
    }
}

package io.leveret.node.cluster.metadata;

import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterCommand.Declare;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Counts the queues that this node has proposed and that the metadata does not list yet. Without these, concurrent
 * declarations would see the same loads, and all choose the same nodes. Thread-safe.
 */
final class PendingDeclarations {
    private final Set<QueueName> names = ConcurrentHashMap.newKeySet();
    private final AtomicReference<NodeLoads> loads = new AtomicReference<>(NodeLoads.NONE);

    /** Returns the image with the pending queues added to its loads. */
    ClusterImage addTo(ClusterImage image) {
        NodeLoads pending = Objects.requireNonNull(loads.get());
        if (pending.byNode().isEmpty()) {
            return image;
        }
        ClusterEdit edit = new ClusterEdit(image, image.index());
        edit.loads = image.loads.plus(pending);
        return edit.image();
    }

    /** Counts the new queues among the commands until their proposal completes. */
    <T> CompletionStage<T> track(List<ClusterCommand> commands, ClusterImage image, CompletionStage<T> proposal) {
        List<Declare> counted = new ArrayList<>();
        for (ClusterCommand command : commands) {
            // Clients often declare the same queue concurrently, and only the first proposal creates it.
            if (command instanceof Declare declare
                    && image.placement(nameOf(declare)) == null
                    && names.add(nameOf(declare))) {
                counted.add(declare);
                count(declare, 1);
            }
        }
        // The caller continues after the counts are corrected, so that its next declaration sees this one only once.
        return proposal.whenComplete((outcome, failure) -> counted.forEach(declare -> {
            count(declare, -1);
            names.remove(nameOf(declare));
        }));
    }

    private void count(Declare declare, int delta) {
        loads.updateAndGet(current -> current.plus(declare.replicas().get(0), declare.replicas(), delta));
    }

    private static QueueName nameOf(Declare declare) {
        return declare.change().queue().name();
    }
}

package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The effect of one command.
 *
 * @param isReload true after a whole image was installed: the lists are empty, and everything may have changed
 * @param nodes nodes whose record has changed
 * @param isDeliberateDeletion a client, an operator or their own rule has asked for the deletion of any queues; they were not lost
 */
public record ClusterDelta(
        boolean isReload,
        DefinitionsDelta definitions,
        Set<NodeName> nodes,
        List<PlacementChange> placements,
        List<Promotion> promotions,
        boolean isDeliberateDeletion) {
    /** Nothing has changed. */
    public static final ClusterDelta NONE =
            new ClusterDelta(false, DefinitionsDelta.NONE, Set.of(), List.of(), List.of(), false);

    /** Everything may have changed. */
    public static final ClusterDelta RELOAD =
            new ClusterDelta(true, DefinitionsDelta.RELOAD, Set.of(), List.of(), List.of(), false);

    /** The placement of a queue before and after; null when the queue did not exist then. */
    public record PlacementChange(
            QueueName queue,
            long incarnation,
            @Nullable QueuePlacement before,
            @Nullable QueuePlacement after) {}

    /** Whether the command has added a binding, which does nothing else. An import brings many thousands of these. */
    public boolean isNewBinding() {
        return !definitions().bindingsAdded().isEmpty() && placements().isEmpty() && nodes().isEmpty();
    }
}

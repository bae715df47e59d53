package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one command made to the cluster metadata.
 *
 * @param isReload true if the metadata was replaced as a whole; the lists are then empty, and anything may have changed
 * @param nodes the nodes whose record has changed
 * @param isDeliberateDeletion whether any deleted queues were deleted deliberately (by a client, an operator, expiry or
 *     auto-delete) rather than lost
 * @param command the command that changed nodes or placements. Otherwise null, so that an empty delta equals NONE
 */
public record ClusterDelta(
        boolean isReload,
        DefinitionsDelta definitions,
        Set<NodeName> nodes,
        List<PlacementChange> placements,
        List<Promotion> promotions,
        boolean isDeliberateDeletion,
        @Nullable ClusterCommand command) {
    public static final ClusterDelta NONE =
            new ClusterDelta(false, DefinitionsDelta.NONE, Set.of(), List.of(), List.of(), false, null);

    public static final ClusterDelta RELOAD =
            new ClusterDelta(true, DefinitionsDelta.RELOAD, Set.of(), List.of(), List.of(), false, null);

    /** A queue's placement before and after the command. Either is null if the queue did not exist at that time. */
    public record PlacementChange(
            QueueName queue,
            long incarnation,
            @Nullable QueuePlacement before,
            @Nullable QueuePlacement after) {}

    /** Whether the command added bindings, and changed no queue, node, policy or parameter. Clients can produce many thousands of such commands. */
    public boolean isNewBinding() {
        return !definitions.bindingsAdded().isEmpty()
                && placements.isEmpty()
                && nodes.isEmpty()
                && definitions.policies().isEmpty()
                && definitions.queuesUpdated().isEmpty()
                && !definitions.hasParameters();
    }
}

package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.CommandCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Recognises the Raft log of a single node that has only been started and stopped. The store must be closed. */
public final class UnusedMetadata {
    private UnusedMetadata() {}

    /**
     * Returns the initial definitions if the log is complete, and records nothing else but the starts and stops of the
     * given node. A queue, and therefore a message, requires a further command, and so does a second member.
     *
     * @throws IOException if the log cannot be read
     */
    public static Optional<ClusterCommand.Form> initialDefinitions(Path metadataDir, NodeName node) throws IOException {
        List<Path> groups = MetadataDirectory.listGroups(metadataDir);
        if (groups.size() != 1) {
            return Optional.empty();
        }
        List<ClusterCommand.Form> forms = new ArrayList<>();
        AtomicBoolean isUsed = new AtomicBoolean();
        try {
            StoredLog.forEachWithCommands(groups.get(0), entry -> {
                for (CommandCodec.Proposal proposal : CommandCodec.ungroup(entry)) {
                    if (proposal.command() instanceof ClusterCommand.Form form) {
                        forms.add(form);
                    } else if (!isStartOrStop(proposal.command(), node)) {
                        isUsed.set(true);
                    }
                }
            });
        } catch (CodecException e) {
            throw new IOException("the metadata in " + metadataDir + " cannot be read: " + e.getMessage(), e);
        }
        // Form precedes all definitions, so a log that has been truncated since lacks it.
        return isUsed.get() ? Optional.empty() : forms.stream().findFirst();
    }

    private static boolean isStartOrStop(ClusterCommand command, NodeName node) {
        if (command instanceof ClusterCommand.Define define) {
            return define.change() instanceof DefinitionChange.SetRelease
                    || define.change() instanceof DefinitionChange.SetFeatureFlag;
        }
        if (command instanceof ClusterCommand.PutAddress put) {
            return put.address().name().equals(node);
        }
        return command instanceof ClusterCommand.NodeUp up
                ? up.node().equals(node)
                : command instanceof ClusterCommand.NodeDown
                        || command instanceof ClusterCommand.NodeLeaving
                        || command instanceof ClusterCommand.SetDraining;
    }
}

package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterEdit;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * The order to give a node another name. It stays in the metadata folder until the cluster has applied it, so a start
 * that was interrupted goes on with it:
 *
 * <pre>
 * stored -> start under the new name -> the vote moves to that name -> RenameNode -> deleted
 * </pre>
 *
 * <p>The journal needs no change, because it knows nodes by their numbers.
 */
public record Renaming(NodeName from, NodeName to) {
    private static final String FILE = "renaming";

    /** The order in a metadata folder, if there is one. */
    public static Optional<Renaming> read(Path folder) throws IOException {
        try {
            return new AtomicFile(folder.resolve(FILE))
                    .read()
                    .map(RecordReader::ofSealed)
                    .map(in -> new Renaming(new NodeName(in.getText()), new NodeName(in.getText())));
        } catch (CodecException e) {
            throw new IOException(folder.resolve(FILE) + " is corrupt. Restore it from a backup, or reset the node", e);
        }
    }

    /**
     * Blocks until the cluster has applied the order in a folder, if there is one.
     *
     * @param store has caught up
     * @param aborted ends the waiting when it fails
     */
    public static void finish(Path folder, MetadataStore store, CompletableFuture<?> aborted)
            throws IOException, InterruptedException, ExecutionException {
        Renaming order = read(folder).orElse(null);
        if (order == null) {
            return;
        }
        while (store.cluster().node(order.to()) == null && store.cluster().node(order.from()) != null) {
            CompletionStage<?> answered = store.propose(new ClusterCommand.RenameNode(order.from(), order.to()))
                    .handle((outcome, failure) -> true);
            CompletableFuture.anyOf(aborted, answered.toCompletableFuture()).get();
        }
        delete(folder);
    }

    /** The order is carried out, or withdrawn. */
    public static void delete(Path folder) throws IOException {
        Files.delete(folder.resolve(FILE));
        AtomicFile.fsyncFolder(folder);
    }

    /**
     * Stores the order for the next start.
     *
     * @param settings those of the node to rename, whose store is closed
     * @throws IOException says what stands in the way
     */
    public void store(MetadataSettings settings) throws IOException {
        ClusterImage image = ForceBoot.preview(settings);
        if (image.isMember(to)) {
            throw new IOException("node " + to + " already exists in the cluster. Choose another name");
        }
        if (image.node(from) == null || ForceBoot.ordered(settings.folder()).isPresent()) {
            throw new IOException("this node has not finished starting. Run start_app first");
        }
        if (!new FeatureFlags(image).isEnabled(Feature.NODE_RENAMING)) {
            throw new IOException(
                    "the feature flag " + Feature.NODE_RENAMING.flag() + " is disabled. Upgrade all nodes first");
        }
        if (settings.voters().size() == 2) {
            throw new IOException(
                    "the other node would have no majority without this one. Add a third node or a witness first");
        }
        checkPolicies(image);
        RecordWriter out = new RecordWriter();
        out.putText(from.value());
        out.putText(to.value());
        new AtomicFile(settings.folder().resolve(FILE)).write(out.sealed());
    }

    /** A policy that has only the former name would take the node's replicas away. */
    private void checkPolicies(ClusterImage image) throws IOException {
        ClusterEdit cluster = new ClusterEdit(image, image.index());
        for (QueueName queue : image.placements().keySet()) {
            MirroringPolicy policy = cluster.mirroring(queue);
            if (policy != null
                    && policy.nodes().contains(from)
                    && !policy.nodes().contains(to)) {
                throw new IOException("the policy of queue " + queue + " names " + from + ". Start the node, and add "
                        + to + " to its ha-params first");
            }
        }
    }
}

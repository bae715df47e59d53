package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterEdit;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.raft.MemberFiles.RenameRequest;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * Renames a node. The rename request is stored in the metadata directory until the cluster has applied it, so it
 * survives an interrupted startup:
 *
 * <pre>
 * stored -> start under the new name -> the vote moves to that name -> RenameNode -> deleted
 * </pre>
 *
 * <p>The journal is unaffected, because it identifies nodes by number. Renaming all nodes offline would require
 * rewriting their logs identically.
 */
public final class NodeRenamer {
    private NodeRenamer() {}

    /** Blocks until any pending rename is applied or {@code aborted} fails. The store must have caught up. */
    public static void finish(MemberFiles files, MetadataStore store, CompletableFuture<?> aborted)
            throws IOException, InterruptedException, ExecutionException {
        RenameRequest rename = files.readRenameRequest().orElse(null);
        if (rename == null) {
            return;
        }
        while (store.cluster().node(rename.to()) == null && store.cluster().node(rename.from()) != null) {
            CompletionStage<?> proposal = store.propose(new ClusterCommand.RenameNode(rename.from(), rename.to()))
                    .handle((outcome, failure) -> true);
            CompletableFuture.anyOf(aborted, proposal.toCompletableFuture()).get();
        }
        files.removeRenameRequest();
    }

    /** Prepares the Raft files for the node's new name. The store must be closed. Idempotent until it is opened. */
    public static void prepare(MetadataSettings settings) throws IOException {
        if (settings.voters().size() == 1) {
            ForceBoot.makeSoleVoter(
                    settings, settings.groupDirectory(settings.readState().generation()));
        } else {
            settings.files().writeJoinState(MemberState.JoinState.EMPTY);
        }
    }

    /**
     * Stores a request to rename this node at its next startup. The store must be closed. If the node cannot be
     * renamed, the exception's message gives the reason.
     */
    public static void requestRename(MetadataSettings settings, NodeName newName) throws IOException {
        NodeName oldName = settings.node();
        ClusterImage image = ForceBoot.preview(settings);
        if (image.isMember(newName)) {
            throw new IOException("node " + newName + " already exists in the cluster. Choose another name");
        }
        if (image.node(oldName) == null || settings.readState().forcedBootRemovals() != null) {
            throw new IOException("this node has not finished starting. Run start_app first");
        }
        if (!image.isEnabled(Feature.NODE_RENAMING)) {
            throw new IOException(
                    "the feature flag " + Feature.NODE_RENAMING.flag() + " is disabled. Upgrade all nodes first");
        }
        if (settings.voters().size() == 2) {
            throw new IOException(
                    "the other node would have no majority without this one. Add a third node or a witness first");
        }
        checkPolicies(image, oldName, newName);
        settings.files().store(new RenameRequest(oldName, newName));
    }

    /** Rejects the rename if a policy lists only the old name, because the node would lose its replicas. */
    private static void checkPolicies(ClusterImage image, NodeName oldName, NodeName newName) throws IOException {
        ClusterEdit cluster = new ClusterEdit(image, image.index());
        for (QueueName queue : image.placements().keySet()) {
            MirroringPolicy policy = cluster.mirroringPolicy(queue);
            if (policy != null
                    && policy.nodes().contains(oldName)
                    && !policy.nodes().contains(newName)) {
                throw new IOException("the policy of queue " + queue + " names " + oldName
                        + ". Start the node, and add " + newName + " to its ha-params first");
            }
        }
    }
}

package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.ForceBootReport.Line;
import io.leveret.node.cluster.metadata.ForceBootReport.QueueOutcome;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one surviving node continue without a majority. Commands that only other nodes had are lost. So the cluster gets
 * a new generation, which is part of all new ids and of the name of the Raft group. The other nodes return by
 * {@link #returnTo}. This works on the files of a closed store:
 *
 * <pre>
 * generation raised -> a log that was given up is taken back -> its voters: this node alone -> renamed to the new group
 * </pre>
 *
 * <p>If it is interrupted, the next start of the store completes it.
 */
public final class ForceBoot {
    private static final Logger LOG = LoggerFactory.getLogger(ForceBoot.class);

    private static final String IMAGES = "forced-with";

    private ForceBoot() {}

    /**
     * Prepares the store so that its next start continues without the other nodes.
     *
     * @param forgotten nodes that this start removes from the cluster, besides those of earlier calls
     * @throws IOException when there is no metadata here, or the files cannot be written
     */
    public static void prepare(MetadataSettings settings, Set<NodeName> forgotten) throws IOException {
        finish(settings);
        if (!FileTree.exists(StoredLog.configuration(settings.log()))) {
            throw new IOException(
                    "cannot force_boot: this node has no metadata. Run it on a node that has the cluster's data");
        }
        Set<NodeName> all = new TreeSet<>(forgotten);
        all.addAll(toForget(settings));
        settings.files().orderForcedStart(all);
        finish(settings);
    }

    /** The metadata that a forced start would begin with, without the nodes that it is to forget. */
    public static ClusterImage preview(MetadataSettings settings) throws IOException {
        ClusterImage image = StoredLog.image(settings.log());
        for (NodeName each : toForget(settings)) {
            ClusterNode node = image.node(each);
            if (node != null) {
                image = image.apply(image.index() + 1, new ClusterCommand.NodeDown(each, node.boot()))
                        .image();
                image = image.apply(image.index() + 1, new ClusterCommand.ForgetNode(each))
                        .image();
            }
        }
        return image;
    }

    private static List<NodeName> toForget(MetadataSettings settings) throws IOException {
        return Objects.requireNonNullElse(settings.state().forced(), List.of());
    }

    /**
     * Makes the next start return to the survivor of a forced start, and begins its report. The store is closed.
     *
     * @param held the number of messages in each stream of the journal
     */
    public static void returnTo(MajorityReport survivor, MetadataSettings settings, Map<Long, Long> held)
            throws IOException {
        new ForceBootReport(MajorityReport.ReplicaRef.on(settings.node(), StoredLog.image(settings.log())).stream()
                        .map(each -> new Line(each, QueueOutcome.MERGING, held.getOrDefault(each.replica(), 0L), 0))
                        .toList())
                .write(settings.folder());
        settings.files().giveUpLog(settings.group(settings.state().generation()));
        settings.files().adopt(survivor.generation());
    }

    /**
     * Keeps the metadata with which a forced start begins. It tells a queue that was deleted later from one that this node
     * never knew.
     *
     * @return the image of the first attempt, if the start was interrupted
     */
    public static ClusterImage begin(Path folder, ClusterImage image) throws IOException {
        Path file = FileTree.createFolders(folder.resolve(IMAGES)).resolve(image.generation() + ".image");
        if (!FileTree.exists(file)) {
            new AtomicFile(file).write(SnapshotCodec.encode(image));
        }
        return read(file);
    }

    /** The replicas that another node had at the forced starts of this one. */
    public static List<MajorityReport.ReplicaRef> formerCopies(Path folder, NodeName node) throws IOException {
        Set<MajorityReport.ReplicaRef> copies = new LinkedHashSet<>();
        for (Path each : FileTree.list(folder.resolve(IMAGES))) {
            if (each.toString().endsWith(".image")) {
                copies.addAll(MajorityReport.ReplicaRef.on(node, read(each)));
            }
        }
        return List.copyOf(copies);
    }

    /** All nodes are back or forgotten, so nobody asks for {@link #formerCopies} any more. */
    public static void allReturned(Path folder) throws IOException {
        FileTree.delete(folder.resolve(IMAGES));
    }

    private static ClusterImage read(Path file) throws IOException {
        try {
            return SnapshotCodec.decode(Files.readAllBytes(file));
        } catch (CodecException e) {
            FormatVersionCheck.refuseIfUnknown(file, e);
            throw new IOException(file + " is corrupt. Delete it", e);
        }
    }

    /** Completes a preparation that was interrupted. */
    static void finish(MetadataSettings settings) throws IOException {
        MemberState state = settings.state();
        if (state.stage() == MemberState.Stage.FORCING) {
            LOG.warn("force_boot: this node continues alone, in cluster generation {}", state.generation());
            Path former = settings.group(state.generation() - 1);
            // Only now: before the generation is raised, a crash would let that log vote in its former cluster.
            settings.files().takeBackLog(former);
            voteAlone(settings, former);
            Files.move(former, settings.group(state.generation()), StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncFolder(settings.folder());
        }
    }

    /** The number of voters in a closed group, or the lower number during a change. */
    public static int voters(Path group) throws IOException {
        RaftConfigurationProto voters = lastVoters(group).getConfigurationEntry();
        return voters.getOldPeersCount() == 0
                ? voters.getPeersCount()
                : Math.min(voters.getPeersCount(), voters.getOldPeersCount());
    }

    private static LogEntryProto lastVoters(Path group) throws IOException {
        LogEntryProto[] last = {LogEntryProto.parseFrom(Files.readAllBytes(StoredLog.configuration(group)))};
        // A change of the voters counts as soon as it is in the log. The file has only those that were applied.
        StoredLog.forEach(group, each -> {
            if (each.hasConfigurationEntry() && each.getIndex() > last[0].getIndex()) {
                last[0] = each;
            }
        });
        return last[0];
    }

    /** Makes this node the only voter of a closed group. */
    static void voteAlone(MetadataSettings settings, Path group) throws IOException {
        LogEntryProto entry = lastVoters(group);
        RaftConfigurationProto voters = entry.getConfigurationEntry();
        RaftPeerProto peer = LocalRaftServer.peer(settings.self()).getRaftPeerProto();
        if (voters.getOldPeersCount() == 0
                && voters.getPeersCount() == 1
                && voters.getPeers(0).getId().equals(peer.getId())) {
            return;
        }
        LogEntryProto alone = LogEntryProto.newBuilder(entry)
                .setIndex(entry.getIndex() + 1)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(peer))
                .build();
        new AtomicFile(StoredLog.configuration(group)).write(alone.toByteArray());
    }
}

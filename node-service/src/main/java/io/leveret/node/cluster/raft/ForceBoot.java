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
import io.leveret.node.cluster.metadata.MetadataSummary;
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
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one surviving node continue without a majority. Commands that only other nodes had are lost, so the cluster gets
 * a new generation, which is part of all new ids and of the Raft group's name. The other nodes rejoin through
 * {@link #prepareRejoin}. Operates on the files of a closed store:
 *
 * <pre>
 * raise the generation -> restore a retired log -> make this node its only voter -> rename it to the new group
 * </pre>
 *
 * <p>If this is interrupted, the store completes it on its next start.
 */
public final class ForceBoot {
    private static final Logger LOG = LoggerFactory.getLogger(ForceBoot.class);

    private static final String IMAGES_DIR = "forced-with";

    private ForceBoot() {}

    /**
     * Prepares the store so that its next start continues without the other nodes.
     *
     * @param removedNodes nodes to remove from the cluster, in addition to those from earlier calls
     * @throws IOException if this node has no metadata, or the files cannot be written
     */
    public static void prepare(MetadataSettings settings, Set<NodeName> removedNodes) throws IOException {
        completePreparation(settings);
        SnapshotConfiguration.completeInstall(settings.logDirectory());
        Path configurationFile = StoredLog.configurationFile(settings.logDirectory());
        if (!FileTree.exists(configurationFile)) {
            // A copy of a running node's disk can lack this file, by which the next start recognises the log.
            new AtomicFile(configurationFile)
                    .write(requireConfiguration(settings.logDirectory()).toByteArray());
        }
        Set<NodeName> allRemoved = new TreeSet<>(removedNodes);
        allRemoved.addAll(nodesToRemove(settings));
        settings.files().requestForcedBoot(allRemoved);
        completePreparation(settings);
    }

    /** Returns the metadata that a forced boot would start with, excluding the nodes that it will remove. */
    public static ClusterImage preview(MetadataSettings settings) throws IOException {
        ClusterImage image = StoredLog.readImage(settings.logDirectory());
        for (NodeName name : nodesToRemove(settings)) {
            ClusterNode node = image.node(name);
            if (node != null) {
                image = image.apply(image.index() + 1, new ClusterCommand.NodeDown(name, node.boot()))
                        .image();
                image = image.apply(image.index() + 1, new ClusterCommand.ForgetNode(name))
                        .image();
            }
        }
        return image;
    }

    /** Describes the log that a forced boot would start with. Read-only, so the store may be open. */
    public static MetadataSummary summarize(MetadataSettings settings) throws IOException {
        MemberState state = settings.readState();
        Path log = settings.logDirectory();
        TermIndex last = null;
        OptionalInt voters = OptionalInt.empty();
        try {
            voters = countVoters(log);
            last = StoredLog.lastEntry(log);
        } catch (IOException e) {
            // An abandoned log is not checked for corruption. If it is unreadable, this node cannot be forced.
            if (state.hasLog()) {
                throw e;
            }
        }
        return new MetadataSummary(
                state.generation(),
                last == null ? 0 : last.getTerm(),
                last == null ? -1 : last.getIndex(),
                voters.orElse(settings.voters().size()),
                state.hasLog());
    }

    private static List<NodeName> nodesToRemove(MetadataSettings settings) throws IOException {
        return Objects.requireNonNullElse(settings.readState().forcedBootRemovals(), List.of());
    }

    /**
     * Prepares a stopped node to rejoin a cluster that was force-booted without it, and writes the
     * {@link ForceBootReport}. {@code messageCounts} is keyed by replica generation.
     */
    public static void prepareRejoin(MajorityReport survivor, MetadataSettings settings, Map<Long, Long> messageCounts)
            throws IOException {
        new ForceBootReport(
                        MajorityReport.ReplicaRef.allOnNode(
                                        settings.node(), StoredLog.readImage(settings.logDirectory()))
                                .stream()
                                .map(ref -> new Line(
                                        ref, QueueOutcome.MERGING, messageCounts.getOrDefault(ref.replica(), 0L), 0))
                                .toList())
                .write(settings.dir());
        settings.files().retireLog(settings.groupDirectory(settings.readState().generation()));
        settings.files().adoptGeneration(survivor.generation());
    }

    /**
     * Saves the metadata that a forced boot starts with, to distinguish queues deleted later from queues that this node
     * never had. If an interrupted attempt has already saved it, keeps and returns that earlier copy.
     */
    public static ClusterImage saveInitialImage(Path dir, ClusterImage image) throws IOException {
        Path file = FileTree.createDirectories(dir.resolve(IMAGES_DIR)).resolve(image.generation() + ".image");
        if (!FileTree.exists(file)) {
            new AtomicFile(file).write(SnapshotCodec.encode(image));
        }
        return readImage(file);
    }

    /** Returns the replicas that another node had at the time of this node's forced boots. */
    public static List<MajorityReport.ReplicaRef> formerReplicas(Path dir, NodeName node) throws IOException {
        Set<MajorityReport.ReplicaRef> replicas = new LinkedHashSet<>();
        for (Path path : FileTree.list(dir.resolve(IMAGES_DIR))) {
            if (path.toString().endsWith(".image")) {
                replicas.addAll(MajorityReport.ReplicaRef.allOnNode(node, readImage(path)));
            }
        }
        return List.copyOf(replicas);
    }

    /** Deletes the metadata copies saved by forced boots. Called once all nodes have rejoined or been removed. */
    public static void deleteSavedImages(Path dir) throws IOException {
        FileTree.delete(dir.resolve(IMAGES_DIR));
    }

    private static ClusterImage readImage(Path file) throws IOException {
        try {
            return SnapshotCodec.decode(Files.readAllBytes(file));
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat(file, e);
            throw new IOException(file + " is corrupt. Delete it", e);
        }
    }

    /** Completes the file changes for a forced boot, if one was requested or interrupted. */
    static void completePreparation(MetadataSettings settings) throws IOException {
        MemberState state = settings.readState();
        if (state.stage() == MemberState.Stage.FORCING) {
            LOG.warn("force_boot: this node continues alone, in cluster generation {}", state.generation());
            Path previousGroup = settings.groupDirectory(state.generation() - 1);
            // Must follow the generation change, or after a crash the old log could vote in its former cluster.
            settings.files().restoreRetiredLog(previousGroup);
            makeSoleVoter(settings, previousGroup);
            Files.move(previousGroup, settings.groupDirectory(state.generation()), StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncDirectory(settings.dir());
        }
    }

    /**
     * Returns the number of voters in a Raft log on disk, or empty if it names none. During a configuration change,
     * returns the lower count.
     */
    public static OptionalInt countVoters(Path groupDir) throws IOException {
        LogEntryProto entry = StoredLog.lastConfiguration(groupDir);
        if (entry == null) {
            return OptionalInt.empty();
        }
        RaftConfigurationProto config = entry.getConfigurationEntry();
        return OptionalInt.of(
                config.getOldPeersCount() == 0
                        ? config.getPeersCount()
                        : Math.min(config.getPeersCount(), config.getOldPeersCount()));
    }

    private static LogEntryProto requireConfiguration(Path groupDir) throws IOException {
        LogEntryProto entry = StoredLog.lastConfiguration(groupDir);
        if (entry == null) {
            throw new IOException(
                    "cannot force_boot: this node has no metadata. Run it on a node that has the cluster's data");
        }
        return entry;
    }

    /** Rewrites the Raft configuration on disk so that this node is the only voter. Ratis must not be running. */
    static void makeSoleVoter(MetadataSettings settings, Path groupDir) throws IOException {
        SnapshotConfiguration.completeInstall(groupDir);
        LogEntryProto entry = requireConfiguration(groupDir);
        RaftConfigurationProto config = entry.getConfigurationEntry();
        RaftPeerProto peer = LocalRaftServer.toRaftPeer(settings.localVoter()).getRaftPeerProto();
        if (config.getOldPeersCount() == 0
                && config.getPeersCount() == 1
                && config.getPeers(0).getId().equals(peer.getId())) {
            return;
        }
        LogEntryProto soleVoterEntry = LogEntryProto.newBuilder(entry)
                .setIndex(entry.getIndex() + 1)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(peer))
                .build();
        new AtomicFile(StoredLog.configurationFile(groupDir)).write(soleVoterEntry.toByteArray());
    }
}

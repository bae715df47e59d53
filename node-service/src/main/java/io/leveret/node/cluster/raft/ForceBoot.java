package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.ImageBytes;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.metadata.StoredFormat;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one surviving node continue without a majority. Commands that only other nodes had are lost. So the cluster gets
 * a new generation, which is part of all new ids and of the name of the Raft group. The other nodes return by
 * {@link Rejoin}. This works on the files of a closed store:
 *
 * <pre>
 * generation raised -> voters of the old group: this node alone -> folder of the old group renamed to the new one
 * </pre>
 *
 * <p>If it is interrupted, the next start of the store completes it.
 */
public final class ForceBoot {
    private static final Logger LOG = LoggerFactory.getLogger(ForceBoot.class);
    private static final String CONFIGURATION = "raft-meta.conf";

    private static final String ORDER = "forced";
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
        new Rejoin(settings).undo();
        int generation = GenerationFile.read(settings.folder());
        if (!FileTree.exists(configuration(GroupFormation.groupFolder(settings, generation)))) {
            throw new IOException(
                    "cannot force_boot: this node has no metadata. Run it on a node that has the cluster's data");
        }
        Set<NodeName> all = new TreeSet<>(forgotten);
        ordered(settings.folder()).ifPresent(all::addAll);
        // The order counts only with its generation, so a crash between the two files forces nothing.
        String order =
                (generation + 1) + all.stream().map(each -> "\n" + each.value()).collect(Collectors.joining());
        new AtomicFile(settings.folder().resolve(ORDER)).write(order.getBytes(StandardCharsets.UTF_8));
        GenerationFile.write(settings.folder(), generation + 1);
        finish(settings);
    }

    /** The metadata that a forced start would begin with, without the nodes that it is to forget. */
    public static ClusterImage preview(MetadataSettings settings) throws IOException {
        ClusterImage image = StoredLog.image(new Rejoin(settings).log());
        for (NodeName each : ordered(settings.folder()).orElse(List.of())) {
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

    /** The nodes to forget, if a forced start is prepared and not {@link #done}. */
    public static Optional<List<NodeName>> ordered(Path folder) throws IOException {
        String generation = String.valueOf(GenerationFile.read(folder));
        return new AtomicFile(folder.resolve(ORDER))
                .read()
                .map(content ->
                        new String(content, StandardCharsets.UTF_8).lines().toList())
                .filter(lines -> lines.indexOf(generation) == 0)
                .map(lines -> lines.stream().skip(1).map(NodeName::new).toList());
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
            new AtomicFile(file).write(ImageBytes.encode(image));
        }
        return read(file);
    }

    /** The node leads all queues that it has. */
    public static void done(Path folder) throws IOException {
        Files.delete(folder.resolve(ORDER));
        AtomicFile.fsyncFolder(folder);
    }

    /** The replicas that another node had at the forced starts of this one. */
    public static List<MajorityReport.Copy> formerCopies(Path folder, NodeName node) throws IOException {
        Set<MajorityReport.Copy> copies = new LinkedHashSet<>();
        for (Path each : FileTree.list(folder.resolve(IMAGES))) {
            if (each.toString().endsWith(".image")) {
                copies.addAll(MajorityReport.Copy.on(node, read(each)));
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
            return ImageBytes.decode(Files.readAllBytes(file));
        } catch (CodecException e) {
            StoredFormat.refuseIfUnknown(file, e);
            throw new IOException(file + " is corrupt. Delete it", e);
        }
    }

    /** Completes a preparation that was interrupted. */
    static void finish(MetadataSettings settings) throws IOException {
        int generation = GenerationFile.read(settings.folder());
        Path next = GroupFormation.groupFolder(settings, generation);
        Path former = GroupFormation.groupFolder(settings, generation - 1);
        if (generation == 0 || FileTree.exists(next) || !FileTree.exists(configuration(former))) {
            return;
        }
        LOG.warn("force_boot: this node continues alone, in cluster generation {}", generation);
        voteAlone(settings, former);
        Files.move(former, next, StandardCopyOption.ATOMIC_MOVE);
        AtomicFile.fsyncFolder(settings.folder());
    }

    private static Path configuration(Path groupFolder) {
        return groupFolder.resolve("current").resolve(CONFIGURATION);
    }

    /** The number of voters in a closed store, or the lower number during a change. It is 1 before a forced start, and 0 without a log. */
    public static int voters(MetadataSettings settings) throws IOException {
        if (ordered(settings.folder()).isPresent()) {
            return 1;
        }
        Path group = GroupFormation.groupFolder(settings, GenerationFile.read(settings.folder()));
        if (!FileTree.exists(configuration(group))) {
            return 0;
        }
        RaftConfigurationProto voters = lastVoters(group).getConfigurationEntry();
        return voters.getOldPeersCount() == 0
                ? voters.getPeersCount()
                : Math.min(voters.getPeersCount(), voters.getOldPeersCount());
    }

    private static LogEntryProto lastVoters(Path group) throws IOException {
        LogEntryProto[] last = {
            LogEntryProto.parseFrom(new AtomicFile(configuration(group))
                    .read()
                    .orElseThrow(() -> new IOException("no " + CONFIGURATION)))
        };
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
        AtomicFile file = new AtomicFile(configuration(group));
        LogEntryProto entry = lastVoters(group);
        RaftConfigurationProto voters = entry.getConfigurationEntry();
        RaftPeerProto peer = RaftLink.peer(settings.self()).getRaftPeerProto();
        if (voters.getOldPeersCount() == 0
                && voters.getPeersCount() == 1
                && voters.getPeers(0).getId().equals(peer.getId())) {
            return;
        }
        LogEntryProto alone = LogEntryProto.newBuilder(entry)
                .setIndex(entry.getIndex() + 1)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(peer))
                .build();
        file.write(alone.toByteArray());
    }
}

package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.ForceBootReport.Fate;
import io.leveret.node.cluster.metadata.ForceBootReport.Line;
import io.leveret.node.cluster.metadata.Standing.Copy;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a node back that a forced start has left behind. The node gives up its metadata, and keeps its journal and its
 * store id. So the cluster finds its replicas again, and merges them as after any lossy promotion.
 *
 * <pre>
 * checked -> report written -> log set aside -> joins as a node without metadata -> caught up: former log deleted -> NodeUp
 * </pre>
 *
 * <p>All checks come before the node votes, because a voter that gives up would stop the survivor. A start goes on after
 * any step. One thread.
 */
public final class Comeback {
    private static final Logger LOG = LoggerFactory.getLogger(Comeback.class);
    private static final String ASIDE = "left-behind";
    private static final String ENTERED = "entered";
    private static final String CONSENT = "abandon-unknown-queues";
    private static final int NAMED_MAX = 5;

    private final MetadataSettings settings;
    private final Path folder;
    /** One level deeper than a log in use, so that neither Ratis nor {@link MetadataFolder} takes it for one. */
    private final Path formerLog;

    public Comeback(MetadataSettings settings) {
        this.settings = settings;
        this.folder = settings.folder();
        this.formerLog = formerLog(folder);
    }

    static Path formerLog(Path folder) {
        return folder.resolve(ASIDE).resolve("log");
    }

    /** The cluster generation of this node's data. */
    public int generation() throws IOException {
        return GenerationFile.read(folder);
    }

    /**
     * Makes the next start join the cluster. The store is closed.
     *
     * @param held the number of messages in each stream of the journal
     * @throws IOException when a merge would not be safe; nothing has changed then
     */
    public void prepare(Standing cluster, UUID storeId, Map<Long, Long> held) throws IOException {
        Path group = GroupFormation.groupFolder(settings, generation());
        boolean isRepeated = FileTree.exists(formerLog);
        ClusterImage own = StoredLog.image(log());
        if (own.node(settings.node()) != null && !storeId.equals(cluster.storeId())) {
            throw refusal(cluster, "that cluster has forgotten or replaced this node, or never knew it");
        }
        if (cluster.storeId() != null && cluster.boot() < entered().boot()) {
            throw refusal(
                    cluster,
                    "this node has served after another forced start, so both sides may have used the same ids");
        }
        judge(cluster, Copy.on(settings.node(), own), held).write(folder);
        GroupFormation.joining(folder);
        if (isRepeated) {
            discard(group);
        } else {
            move(group, formerLog);
        }
        GenerationFile.write(folder, cluster.generation());
        LOG.warn(
                "{} went on without this node after a force_boot. This node takes its metadata, and brings its own messages",
                cluster.node());
    }

    /** What becomes of the replicas of this node. */
    ForceBootReport judge(Standing cluster, List<Copy> own, Map<Long, Long> held) throws IOException {
        Map<Long, Copy> placed = cluster.copies().stream().collect(Collectors.toMap(Copy::replica, each -> each));
        Set<Copy> former = Set.copyOf(cluster.formerCopies());
        List<Line> lines = new ArrayList<>();
        List<Copy> unknown = new ArrayList<>();
        for (Copy each : own) {
            Copy there = placed.get(each.replica());
            long messages = held.getOrDefault(each.replica(), 0L);
            if (there != null && !there.equals(each)) {
                throw refusal(cluster, "queue " + each + " here and queue " + there + " there have the same id");
            }
            if (there == null && messages > 0 && !former.contains(each)) {
                unknown.add(each);
            }
            lines.add(new Line(each, there == null ? Fate.ABANDONED : Fate.MERGING, messages, 0));
        }
        if (!unknown.isEmpty() && !FileTree.exists(folder.resolve(CONSENT))) {
            throw refusal(
                    cluster,
                    "that cluster does not know this node's copies of "
                            + unknown.stream().limit(NAMED_MAX).toList()
                            + (unknown.size() > NAMED_MAX ? " and " + (unknown.size() - NAMED_MAX) + " more" : "")
                            + ", which have messages. To give these up and merge the rest, create the file "
                            + folder.resolve(CONSENT));
        }
        return new ForceBootReport(List.copyOf(lines));
    }

    private static IOException refusal(Standing cluster, String why) {
        return new IOException("this node cannot return to " + cluster.node()
                + " after a force_boot, and keeps its data: " + why + ". See docs/force-boot.md");
    }

    /**
     * The node has the metadata of its cluster. Called at each start, before the journal changes.
     *
     * @return whether that ends a return
     */
    public boolean caughtUp() throws IOException {
        boolean isReturn = FileTree.exists(formerLog);
        if (isReturn) {
            discard(formerLog);
            Files.deleteIfExists(folder.resolve(CONSENT));
        }
        return isReturn;
    }

    /** Takes the former log back, if the node has not caught up. A part of the new log would not name all its queues. */
    void undo() throws IOException {
        if (FileTree.exists(formerLog)) {
            Path group = GroupFormation.groupFolder(settings, generation());
            discard(group);
            move(formerLog, group);
        }
    }

    /** The log that describes the journal. */
    Path log() throws IOException {
        return FileTree.exists(formerLog) ? formerLog : GroupFormation.groupFolder(settings, generation());
    }

    /** The first boot of this node in a generation. A cluster that does not know this boot has another history. */
    private record Entered(long generation, long boot) {}

    /** The cluster has recorded this boot. Called at each start, before the node serves clients. */
    public void recorded(long boot) throws IOException {
        if (entered().generation() != generation()) {
            RecordWriter out = new RecordWriter();
            out.putVar(generation());
            out.putVar(boot);
            new AtomicFile(folder.resolve(ENTERED)).write(out.sealed());
        }
    }

    private Entered entered() throws IOException {
        try {
            return new AtomicFile(folder.resolve(ENTERED))
                    .read()
                    .map(RecordReader::ofSealed)
                    .map(in -> new Entered(in.getVar(), in.getVar()))
                    .orElse(new Entered(0, 0));
        } catch (CodecException e) {
            throw new IOException(
                    folder.resolve(ENTERED) + " is damaged. Delete it, unless several nodes were forced to start", e);
        }
    }

    /** Renames first, so that no start finds half a log. */
    private void discard(Path log) throws IOException {
        Path discarded = formerLog.resolveSibling("discarded");
        FileTree.delete(discarded);
        move(log, discarded);
        FileTree.delete(discarded);
    }

    private void move(Path from, Path to) throws IOException {
        if (FileTree.exists(from)) {
            FileTree.createFolders(folder.resolve(ASIDE));
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncFolder(folder.resolve(ASIDE));
            AtomicFile.fsyncFolder(folder);
        }
    }
}

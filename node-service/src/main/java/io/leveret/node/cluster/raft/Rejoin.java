package io.leveret.node.cluster.raft;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.ForceBootReport;
import io.leveret.node.cluster.metadata.ForceBootReport.Fate;
import io.leveret.node.cluster.metadata.ForceBootReport.Line;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.metadata.MajorityReport.Copy;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/**
 * Brings a node back whose metadata the cluster has outgrown: a forced start has left it behind, its disk was set back, or
 * another data folder has served in its place. The node gives up its Raft log, so that it does not vote with it, and keeps its
 * journal and its store id. {@code Retention} then merges its replicas.
 *
 * <pre>
 * noted as returning -> log moved away -> joins as a learner -> replicas sorted out -> former log deleted -> up: note deleted
 * </pre>
 *
 * <p>A start goes on after any step. One thread.
 */
public final class Rejoin {

    private static final String ASIDE = "left-behind";
    private static final String ENTERED = "entered";
    /** Release 0.3.0 does not start while this file exists. */
    private static final String RETURNING = "outdated";

    private final MetadataSettings settings;
    private final Path folder;
    /** One level deeper than a log in use, so that neither Ratis nor {@link MetadataFolder} takes it for one. */
    private final Path formerLog;

    public Rejoin(MetadataSettings settings) {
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

    /** Whether the replicas of this node may differ from what the metadata of its cluster says of them. */
    public boolean isReturning() throws IOException {
        return FileTree.exists(folder.resolve(RETURNING)) || FileTree.exists(formerLog);
    }

    /** See {@link #isReturning}. */
    void noteReturn() throws IOException {
        new AtomicFile(folder.resolve(RETURNING)).write(new byte[0]);
    }

    /** Whether this node has become a member and a voter with its log. One that still joins need not be known to anybody. */
    public boolean hasJoined() throws IOException {
        return Boolean.TRUE.equals(GroupFormation.begun(settings, generation()));
    }

    /** Whether this node has served after another forced start than the cluster's, so that both may have used the same ids. */
    public boolean hasOtherHistory(MajorityReport cluster) throws IOException {
        return cluster.storeId() != null && cluster.boot() < entered().boot();
    }

    /**
     * Makes the next start return to the survivor of a forced start, and begins its report. The store is closed.
     *
     * @param held the number of messages in each stream of the journal
     */
    public void prepare(MajorityReport cluster, Map<Long, Long> held) throws IOException {
        new ForceBootReport(Copy.on(settings.node(), StoredLog.image(log())).stream()
                        .map(each -> new Line(each, Fate.MERGING, held.getOrDefault(each.replica(), 0L), 0))
                        .toList())
                .write(folder);
        prepare();
        GenerationFile.write(folder, cluster.generation());
    }

    /** Makes the next start join the cluster as a learner. The store is closed. */
    public void prepare() throws IOException {
        Path group = GroupFormation.groupFolder(settings, generation());
        noteReturn();
        GroupFormation.joining(folder);
        if (FileTree.exists(formerLog)) {
            discard(group);
        } else {
            move(group, formerLog);
        }
    }

    /** The node has the metadata of its cluster. Called at each start, before a replica changes. */
    public void caughtUp() throws IOException {
        if (FileTree.exists(formerLog)) {
            noteReturn();
            discard(formerLog);
        }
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
        if (Files.deleteIfExists(folder.resolve(RETURNING))) {
            AtomicFile.fsyncFolder(folder);
        }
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
                    folder.resolve(ENTERED) + " is corrupt. Delete it, unless several nodes were forced to start", e);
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

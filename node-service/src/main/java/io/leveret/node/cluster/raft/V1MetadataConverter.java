package io.leveret.node.cluster.raft;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.CommandCodec;
import io.leveret.node.cluster.metadata.CommandCodec.Proposal;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Converts the Raft log and snapshot from storage format 1 to the current format. Terms, votes and entry indexes are
 * preserved, so Raft still decides which entries are committed. Replacing each log by a snapshot would make nodes
 * disagree, because logs end differently after a crash. {@code V1MetadataRules} defines how old commands are applied.
 * This class writes segments with the Ratis implementation classes, until Ratis offers an API to rewrite a closed log.
 * Not thread-safe.
 */
public final class V1MetadataConverter {
    private static final int PREALLOC_BYTES = 1 << 20;

    private V1MetadataConverter() {}

    /** Whether a metadata directory is in storage format 1. Read-only. */
    public static boolean containsV1Metadata(Path dir) throws IOException {
        for (Path groupDir : MetadataDirectory.listGroups(dir)) {
            if (isV1Group(groupDir)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isV1Group(Path groupDir) throws IOException {
        Path snapshot = StoredLog.latestSnapshot(groupDir);
        if (snapshot != null) {
            return SnapshotCodec.isV1(Files.readAllBytes(snapshot));
        }
        // Both formats use the same entry version, but newer logs have a PutAddress, which fails to decode here.
        List<ClusterCommand> commands = new ArrayList<>();
        try {
            StoredLog.forEachWithCommands(
                    groupDir, bytes -> commands.add(CommandCodec.decodeV1(bytes).command()));
        } catch (IOException | CodecException e) {
            return false;
        }
        return commands.stream()
                .anyMatch(
                        command -> command instanceof ClusterCommand.Form || command instanceof ClusterCommand.NodeUp);
    }

    /** Restores a Raft log that release 0.3.0 moved aside because it mistook storage format 1 for corruption. */
    public static void restoreSetAsideGroup(MetadataSettings settings) throws IOException {
        Path dir = settings.dir();
        if (MetadataDirectory.hasLog(dir)) {
            return;
        }
        for (Path path : MetadataDirectory.listGroups(dir.resolve("..").normalize())) {
            if (path.getFileName().toString().startsWith("metadata-damaged-") && isV1Group(path)) {
                settings.files().writeJoinState(MemberState.JoinState.NONE);
                Files.move(
                        path,
                        settings.groupDirectory(settings.readState().generation()),
                        StandardCopyOption.ATOMIC_MOVE);
                AtomicFile.fsyncDirectory(dir);
                return;
            }
        }
    }

    /**
     * Converts one directory into another. The source is not modified, and the target is durable on return.
     *
     * @return the metadata after the last entry
     * @throws IOException on an I/O error, or if the files are corrupt or belong to another secret
     */
    public static ClusterImage convert(MetadataSettings from, MetadataSettings to) throws IOException {
        MetadataDirectory.rejectForeignLog(from);
        MemberState state = from.readState();
        Path source = from.groupDirectory(state.logGeneration());
        Path target = to.groupDirectory(state.logGeneration());
        try {
            convertGroup(source, target);
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat(source, e);
            throw corruptionError(from.dir(), e);
        }
        to.files().writeJoinState(state.joinState());
        if (state.generation() > 0) {
            to.files().adoptGeneration(state.generation());
        }
        AtomicFile.fsyncDirectory(target);
        AtomicFile.fsyncDirectory(to.dir());
        return StoredLog.readImage(target);
    }

    private static IOException corruptionError(Path dir, CodecException cause) {
        return new IOException(dir + " is corrupt (" + cause.getMessage()
                + "). Restore it from a backup. Or, if a majority of the cluster runs without this node, move"
                + " that directory away: the node then fetches the metadata from the others");
    }

    private static void convertGroup(Path source, Path target) throws IOException {
        Path currentDir = Files.createDirectories(target.resolve("current"));
        for (Path path : FileTree.list(source.resolve("current"))) {
            LogSegmentPath segment = LogSegmentPath.matchLogSegment(path);
            if (segment != null) {
                convertSegment(segment, currentDir.resolve(path.getFileName()));
            } else if (!FileTree.isDirectory(path)) {
                new AtomicFile(currentDir.resolve(path.getFileName())).write(Files.readAllBytes(path));
            }
        }
        AtomicFile.fsyncDirectory(currentDir);
        Path snapshotDir = Files.createDirectory(target.resolve("sm"));
        Path snapshot = StoredLog.latestSnapshot(source);
        if (snapshot != null) {
            byte[] converted = SnapshotCodec.encode(SnapshotCodec.decodeV1(Files.readAllBytes(snapshot)));
            new AtomicFile(snapshotDir.resolve(snapshot.getFileName())).write(converted);
        }
    }

    private static void convertSegment(LogSegmentPath source, Path target) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        try {
            StoredLog.forEach(source, entries::add);
        } catch (IOException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
        ByteBuffer buf = ByteBuffer.allocate(2 * RaftTuning.MAX_COMMAND_BYTES);
        try (var out = new SegmentedRaftLogOutputStream(target.toFile(), false, Long.MAX_VALUE, PREALLOC_BYTES, buf)) {
            for (LogEntryProto entry : entries) {
                out.write(convertEntry(entry));
            }
            out.flush();
        }
    }

    private static LogEntryProto convertEntry(LogEntryProto entry) {
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        if (data.isEmpty()) {
            return entry;
        }
        Proposal original = CommandCodec.decodeV1(data.toByteArray());
        byte[] wrapped = CommandCodec.encode(
                new Proposal(original.proposalId(), new ClusterCommand.OfFormatOne(original.command())));
        return entry.toBuilder()
                .setStateMachineLogEntry(
                        entry.getStateMachineLogEntry().toBuilder().setLogData(ByteString.copyFrom(wrapped)))
                .build();
    }
}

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
 * Copies the metadata of format 1 into the current format. Terms, votes and the indexes of entries stay, so Raft still
 * decides which entries are committed. {@code V1MetadataRules} says what they mean. One thread.
 */
public final class V1MetadataConverter {
    private static final int PREALLOCATED_BYTES = 1 << 20;

    private V1MetadataConverter() {}

    /** Whether a metadata folder has format 1. It changes nothing. */
    public static boolean isIn(Path folder) throws IOException {
        for (Path group : MetadataDirectory.groups(folder)) {
            if (isFormatOne(group)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isFormatOne(Path group) throws IOException {
        Path snapshot = StoredLog.snapshot(group);
        if (snapshot != null) {
            return SnapshotCodec.isFormatOne(Files.readAllBytes(snapshot));
        }
        // Entries have the same version in both formats. But since format 2 a node proposes PutAddress before it is up.
        List<ClusterCommand> commands = new ArrayList<>();
        try {
            StoredLog.forEachWithCommands(
                    group,
                    each -> commands.add(CommandCodec.decodeFormatOne(each).command()));
        } catch (IOException | CodecException e) {
            return false;
        }
        return commands.stream()
                .anyMatch(each -> each instanceof ClusterCommand.Form || each instanceof ClusterCommand.NodeUp);
    }

    /** Puts the Raft group back that release 0.3.0 has set aside because it took format 1 for damage. */
    public static void takeBack(MetadataSettings settings) throws IOException {
        Path folder = settings.folder();
        if (MetadataDirectory.hasLog(folder)) {
            return;
        }
        for (Path each : MetadataDirectory.groups(folder.resolve("..").normalize())) {
            if (each.getFileName().toString().startsWith("metadata-damaged-") && isFormatOne(each)) {
                settings.files().note(MemberState.JoinState.NONE);
                Files.move(each, settings.group(settings.state().generation()), StandardCopyOption.ATOMIC_MOVE);
                AtomicFile.fsyncFolder(folder);
                return;
            }
        }
    }

    /**
     * Only reads the first folder. The second one is durable when this returns.
     *
     * @return the metadata after the last entry
     * @throws IOException also when the files are damaged, or belong to another secret
     */
    public static ClusterImage convert(MetadataSettings from, MetadataSettings to) throws IOException {
        MetadataDirectory.refuseForeign(from);
        MemberState state = from.state();
        Path source = from.group(state.logGeneration());
        Path target = to.group(state.logGeneration());
        try {
            convertGroup(source, target);
        } catch (CodecException e) {
            FormatVersionCheck.refuseIfUnknown(source, e);
            throw damaged(from.folder(), e);
        }
        to.files().note(state.entry());
        if (state.generation() > 0) {
            to.files().adopt(state.generation());
        }
        AtomicFile.fsyncFolder(target);
        AtomicFile.fsyncFolder(to.folder());
        return StoredLog.image(target);
    }

    private static IOException damaged(Path folder, CodecException fault) {
        return new IOException(folder + " is corrupt (" + fault.getMessage()
                + "). Restore it from a backup. Or, if a majority of the cluster runs without this node, move"
                + " that directory away: the node then fetches the metadata from the others");
    }

    private static void convertGroup(Path source, Path target) throws IOException {
        Path current = Files.createDirectories(target.resolve("current"));
        for (Path each : FileTree.list(source.resolve("current"))) {
            LogSegmentPath segment = LogSegmentPath.matchLogSegment(each);
            if (segment != null) {
                convertSegment(segment, current.resolve(each.getFileName()));
            } else if (!FileTree.isFolder(each)) {
                new AtomicFile(current.resolve(each.getFileName())).write(Files.readAllBytes(each));
            }
        }
        AtomicFile.fsyncFolder(current);
        Path snapshots = Files.createDirectory(target.resolve("sm"));
        Path snapshot = StoredLog.snapshot(source);
        if (snapshot != null) {
            byte[] converted = SnapshotCodec.encode(SnapshotCodec.decodeFormatOne(Files.readAllBytes(snapshot)));
            new AtomicFile(snapshots.resolve(snapshot.getFileName())).write(converted);
        }
    }

    private static void convertSegment(LogSegmentPath source, Path target) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        try {
            StoredLog.forEach(source, entries::add);
        } catch (IOException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
        ByteBuffer buffer = ByteBuffer.allocate(2 * RaftTuning.COMMAND_BYTES_MAX);
        try (var out =
                new SegmentedRaftLogOutputStream(target.toFile(), false, Long.MAX_VALUE, PREALLOCATED_BYTES, buffer)) {
            for (LogEntryProto each : entries) {
                out.write(converted(each));
            }
            out.flush();
        }
    }

    private static LogEntryProto converted(LogEntryProto entry) {
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        if (data.isEmpty()) {
            return entry;
        }
        Proposal old = CommandCodec.decodeFormatOne(data.toByteArray());
        byte[] marked = CommandCodec.encode(new Proposal(old.op(), new ClusterCommand.OfFormatOne(old.command())));
        return entry.toBuilder()
                .setStateMachineLogEntry(
                        entry.getStateMachineLogEntry().toBuilder().setLogData(ByteString.copyFrom(marked)))
                .build();
    }
}

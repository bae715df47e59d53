package io.leveret.node.cluster.raft;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.CommandCodec;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of a closed Raft group. Like a forced boot, it treats all entries as committed. It uses the segment
 * and snapshot classes of the Ratis implementation, until Ratis offers an API to read a closed log.
 */
final class StoredLog {
    private static final String CONFIGURATION_FILE = "raft-meta.conf";

    private StoredLog() {}

    /** Returns the metadata image after the last log entry. */
    static ClusterImage readImage(Path groupDir) throws IOException {
        return replay(groupDir, (delta, image) -> {});
    }

    /** Like {@link #readImage}, but passes the snapshot (as a reload) and then each command to the listener. */
    static ClusterImage replay(Path groupDir, MetadataListener listener) throws IOException {
        Path snapshot = latestSnapshot(groupDir);
        long snapshotIndex = snapshot == null ? -1 : index(snapshot);
        try {
            ClusterImage[] image = {
                snapshot == null ? ClusterImage.EMPTY : SnapshotCodec.decode(Files.readAllBytes(snapshot))
            };
            listener.onMetadataChanged(ClusterDelta.RELOAD, image[0]);
            forEach(groupDir, entry -> {
                byte[] commands = entry.getStateMachineLogEntry().getLogData().toByteArray();
                if (entry.getIndex() > snapshotIndex && commands.length > 0) {
                    for (CommandCodec.Proposal proposal : CommandCodec.ungroup(commands)) {
                        long index = Math.max(entry.getIndex(), image[0].index() + 1);
                        ClusterImage.Applied applied = image[0].apply(index, proposal.proposalId(), proposal.command());
                        image[0] = applied.image();
                        listener.onMetadataChanged(applied.delta(), image[0]);
                    }
                }
            });
            return image[0];
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat(groupDir, e);
            throw new IOException("the metadata in " + groupDir + " is corrupt: " + e.getMessage(), e);
        }
    }

    /** Visits the entries, oldest first. If a file is corrupt, the exception names it. */
    static void forEach(Path groupDir, Consumer<LogEntryProto> visitor) throws IOException {
        for (LogSegmentPath segment : segments(groupDir)) {
            forEach(segment, visitor);
        }
    }

    private static List<LogSegmentPath> segments(Path groupDir) throws IOException {
        return list(segmentDirectory(groupDir)).stream()
                .map(LogSegmentPath::matchLogSegment)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
                .toList();
    }

    static void forEach(LogSegmentPath segment, Consumer<LogEntryProto> visitor) throws IOException {
        try {
            LogSegment.readSegmentFile(
                    segment.getPath().toFile(),
                    segment.getStartEnd(),
                    SizeInBytes.valueOf(RaftTuning.MAX_COMMAND_BYTES),
                    CorruptionPolicy.EXCEPTION,
                    null,
                    visitor);
        } catch (IOException | IllegalStateException e) {
            throw new IOException(segment.getPath() + ": " + e.getMessage(), e);
        }
    }

    /** Visits the payload of each entry that contains commands. */
    static void forEachWithCommands(Path groupDir, Consumer<byte[]> visitor) throws IOException {
        forEach(groupDir, entry -> {
            byte[] commands = entry.getStateMachineLogEntry().getLogData().toByteArray();
            if (commands.length > 0) {
                visitor.accept(commands);
            }
        });
    }

    /** Returns the metadata in the oldest retained snapshot. It is empty if the snapshot is missing or corrupt. */
    static ClusterImage readOldestImage(Path groupDir) throws IOException {
        Optional<Path> file = list(snapshotDirectory(groupDir)).stream()
                .filter(path -> index(path) >= 0)
                .min(Comparator.comparingLong(StoredLog::index));
        try {
            return file.isEmpty() ? ClusterImage.EMPTY : SnapshotCodec.decode(Files.readAllBytes(file.get()));
        } catch (CodecException e) {
            return ClusterImage.EMPTY;
        }
    }

    static @Nullable Path latestSnapshot(Path groupDir) throws IOException {
        return list(snapshotDirectory(groupDir)).stream()
                .filter(path -> index(path) >= 0)
                .max(Comparator.comparingLong(StoredLog::index))
                .orElse(null);
    }

    /** Returns the file in which Ratis stores the applied voter configuration. */
    static Path configurationFile(Path groupDir) {
        return segmentDirectory(groupDir).resolve(CONFIGURATION_FILE);
    }

    /** Returns the file in which a received snapshot holds its voter configuration, until it is loaded. */
    static Path stagedConfigurationFile(Path snapshotDir) {
        return snapshotDir.resolve(CONFIGURATION_FILE);
    }

    /** Returns the voter configuration that the group will start with, or null if no file has one. */
    static @Nullable LogEntryProto lastConfiguration(Path groupDir) throws IOException {
        AtomicReference<@Nullable LogEntryProto> last = new AtomicReference<>(readConfiguration(groupDir));
        // A configuration change takes effect once it is in the log, but the file contains only applied changes.
        forEach(groupDir, entry -> {
            LogEntryProto previous = last.get();
            if (entry.hasConfigurationEntry() && (previous == null || entry.getIndex() > previous.getIndex())) {
                last.set(entry);
            }
        });
        return last.get();
    }

    /** Returns the applied voter configuration. Null if its file is missing or corrupt, which Ratis also ignores. */
    private static @Nullable LogEntryProto readConfiguration(Path groupDir) throws IOException {
        Path staged = stagedConfigurationFile(snapshotDirectory(groupDir));
        Path applied = configurationFile(groupDir);
        try {
            Optional<byte[]> bytes =
                    new AtomicFile(StagedConfiguration.isPending(staged, applied) ? staged : applied).read();
            LogEntryProto entry = LogEntryProto.parseFrom(bytes.orElse(new byte[0]));
            return entry.hasConfigurationEntry() ? entry : null;
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    /** Returns the term and index of the last entry, in the log or a snapshot. Null if the group has neither. */
    static @Nullable TermIndex lastEntry(Path groupDir) throws IOException {
        AtomicReference<@Nullable TermIndex> last = new AtomicReference<>();
        List<LogSegmentPath> segments = segments(groupDir);
        for (int i = segments.size() - 1; i >= 0 && last.get() == null; i--) {
            forEach(segments.get(i), entry -> last.set(TermIndex.valueOf(entry)));
        }
        TermIndex inLog = last.get();
        Path snapshot = latestSnapshot(groupDir);
        return snapshot != null && (inLog == null || inLog.getIndex() < index(snapshot))
                ? SimpleStateMachineStorage.getTermIndexFromSnapshotFile(snapshot.toFile())
                : inLog;
    }

    static Path segmentDirectory(Path groupDir) {
        return groupDir.resolve("current");
    }

    static Path snapshotDirectory(Path groupDir) {
        return groupDir.resolve("sm");
    }

    static List<Path> list(Path dir) throws IOException {
        if (!FileTree.isDirectory(dir)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(dir)) {
            return files.sorted().toList();
        }
    }

    /** Returns the log index of a snapshot file, or -1 for any other file. */
    private static long index(Path file) {
        Matcher matcher = SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(
                file.getFileName().toString());
        return matcher.matches() ? Long.parseLong(matcher.group(2)) : -1;
    }
}

package io.leveret.node.upgrade;

import static io.leveret.node.StoredNode.files;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.MessageProperties;
import io.leveret.node.StoredNode;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.journal.CheckpointReader;
import io.leveret.node.journal.FileJournal;
import io.leveret.node.journal.JournalFixtures;
import io.leveret.node.journal.JournalSizes;
import io.leveret.node.journal.RecoveryVisitor;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.runtime.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node leaves intact data of another release as it is, wherever in the directory it meets that. */
class StoredVersionsTest {
    private static final byte LATER = 77;

    @TempDir
    private static Path stopped;

    @TempDir
    private Path data;

    @BeforeAll
    static void store() throws Exception {
        StoredNode.unpack("format-1-node.zip", stopped);
        new StoredNode(stopped).run(channel -> {
            channel.confirmSelect();
            channel.basicPublish("", "young", MessageProperties.PERSISTENT_BASIC, new byte[1]);
            channel.waitForConfirmsOrDie(60_000);
        });
        FileTree.delete(stopped.resolve("format-1"));
        Files.write(stopped.resolve("metadata/force-boot-report"), sealed(1, 0));
        Files.write(Files.createDirectories(stopped.resolve("set-aside/1")).resolve("queue"), sealed(1, 0, 0, 0, 0, 0));
    }

    @BeforeEach
    void copy() throws IOException {
        FileTree.delete(data);
        for (Path each : FileTree.list(stopped)) {
            // Spare files are large, and have no content.
            if (!each.toString().contains("fresh-")) {
                Files.copy(each, data.resolve(stopped.relativize(each)));
            }
        }
    }

    private static byte[] sealed(int... bytes) {
        RecordWriter out = new RecordWriter();
        for (int each : bytes) {
            out.putByte(each);
        }
        return out.finishWithChecksum();
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    @ParameterizedTest
    @CsvSource({
        "identity, 0",
        "roster, 0",
        "delivered, 0",
        "force-boot-report, 0",
        "progress, 0",
        "queue, 0",
        "snapshot\\.[0-9_]+, 4"
    })
    void aSmallFile(String name, int versionAt) throws IOException {
        Path file = newest(name);
        byte[] bytes = Files.readAllBytes(file);
        int length = bytes.length - Integer.BYTES;
        ByteBuffer.wrap(bytes).put(versionAt, LATER).putInt(length, crc(bytes, length));
        Files.write(file, bytes);
        expectUntouched(file);
    }

    private Path newest(String name) throws IOException {
        return FileTree.list(data).stream()
                .filter(each -> each.getFileName().toString().matches(name))
                .max(Comparator.comparing(each ->
                        Long.parseLong("0" + each.getFileName().toString().replaceAll("^.*\\D", ""))))
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"log-.*", "segment-.*", "index-.*", "manifest-.*"})
    void aFileOfTheJournal(String name) throws IOException {
        Path file = StoredNode.last(data.resolve("journal"), name);
        byte[] bytes = Files.readAllBytes(file);
        ByteBuffer header = ByteBuffer.wrap(bytes).putInt(8, LATER).putInt(12, 0);
        header.putInt(12, crc(bytes, 64));
        Files.write(file, bytes);
        // An interrupted reset would delete the journal.
        Files.createFile(data.resolve("resetting"));
        expectUntouched(file);
    }

    @Test
    void anEntryOfTheRaftLog() throws IOException {
        Path current = StoredNode.last(data, "current");
        var command = StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(sealed(LATER)));
        try (var out = new SegmentedRaftLogOutputStream(
                current.resolve("log_9000-9000").toFile(), false, 4096, 4096, ByteBuffer.allocate(4096))) {
            out.write(LogEntryProto.newBuilder()
                    .setIndex(9000)
                    .setStateMachineLogEntry(command)
                    .build());
        }
        expectUntouched(current.getParent());
    }

    private void expectUntouched(Path named) throws IOException {
        Map<String, Integer> before = files(data);
        StoredNode node = new StoredNode(data);
        for (String standby : new String[] {"false", "true"}) {
            node.settings.put("LEVERET_STANDBY", standby);
            assertThatThrownBy(() -> node.run(channel -> {}))
                    .rootCause()
                    .isInstanceOf(UnknownFormatException.class)
                    .hasMessageContainingAll(named.toString(), "version " + LATER, "is not corrupt");
            assertThat(files(data)).isEqualTo(before);
        }
    }

    /** Only the recovery reads the records. It must not hand their replica over for repair. */
    @Test
    void aRecordOfAQueue() throws IOException {
        try (FileJournal journal = JournalFixtures.open(
                data.resolve("journal"), JournalSizes.STANDARD, new SystemClock(), new RecordedFaults())) {
            journal.recover(new Unread());
            journal.append(1, LATER, 0, ByteBuffer.wrap(new byte[] {LATER}));
        }
        assertThatThrownBy(() -> new StoredNode(data).run(channel -> {}))
                .rootCause()
                .isInstanceOf(UnknownFormatException.class)
                .hasMessageContaining("record of type " + LATER);
    }

    private static final class Unread implements RecoveryVisitor {
        @Override
        public void onCheckpoint(long stream, CheckpointReader state) {}

        @Override
        public boolean onStoredRecord(long stream, long position, int type, ByteBuffer meta, int payloadBytes) {
            return true;
        }

        @Override
        public void onRecord(long stream, long position, int type, ByteBuffer payload) {}

        @Override
        public void onDropped(long stream) {}

        @Override
        public void onCheckpointLost(long stream) {}

        @Override
        public void onCorruption(long stream, String why) {}
    }
}

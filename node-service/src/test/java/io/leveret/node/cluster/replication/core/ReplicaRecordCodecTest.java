package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.core.AcceptTime;
import io.leveret.node.broker.queue.core.AuxiliaryState;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.MessageKey;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueFixtures;
import io.leveret.node.broker.queue.core.QueueState;
import io.leveret.testing.SourceHash;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReplicaRecordCodecTest {
    private static final PublishId ORIGIN = new PublishId(2, 3, 4, 5);
    private static final MessageId ID = new MessageId(1, 9);
    private static final MessageKey KEY = new MessageKey(0x0102030405060708L, 0x1112131415161718L, 1234, 100);

    private static final QueueEvent DELAYED =
            new QueueEvent.Requeued(IdRangeSet.range(1, 2, 5), new RequeueState(3, 1234));

    private static QueueEvent timed() {
        AcceptTime time = new AcceptTime(1234, new MessageId(1, 2));
        return new QueueEvent.Published(message(true), null, 0, false, 0, LiveMessage.NEVER, null, time);
    }

    private static AuxiliaryState auxiliaryWithTimes() {
        QueueState state = new QueueState();
        List.of(new QueueEvent.Reserved(new MessageId(1, 7), 1), DELAYED, timed())
                .forEach(event -> state.apply(event, ID, removed -> {}));
        return state.auxiliary();
    }

    static AuxiliaryState auxiliary() {
        QueueState state = new QueueState();
        List.of(
                        new QueueEvent.Reserved(new MessageId(1, 7), 1),
                        new QueueEvent.Requeued(IdRangeSet.range(1, 2, 5), new RequeueState(3, 0)),
                        new QueueEvent.KeyAdded(new MessageId(1, 4), KEY))
                .forEach(event -> state.apply(event, ID, removed -> {}));
        return state.auxiliary();
    }

    private static Message message(boolean isPersistent) {
        return new Message("x", "key", new byte[] {0, 1}, new byte[] {7, 8, 9}, isPersistent).withPublishId(ORIGIN);
    }

    private static List<ReplicaRecord> records() {
        DedupeTables dedupe = new DedupeTables();
        dedupe.accept(ORIGIN, 1, 9);
        dedupe.recordResent(ORIGIN, ID);
        dedupe.freeze(4);
        EpochEndIndexes ends = new EpochEndIndexes();
        ends.set(1, 9);
        ends.set(3, 2);
        IdRangeSet runs = IdRangeSet.range(new MessageId(1, 2), new MessageId(2, 3));
        MessageCopy copy = new MessageCopy(new MessageId(1, 4), message(true), ORIGIN, true, 3, 1234);
        return List.of(
                new ReplicaRecord.Queued(ID, QueueFixtures.published(message(true), ORIGIN, 5, true)),
                new ReplicaRecord.Queued(
                        ID, new QueueEvent.Settled(IdRangeSet.range(1, 2, 5), QueueEvent.Reason.ACKED)),
                new ReplicaRecord.Purged(ID, new QueueEvent.Purged(IdRangeSet.range(1, 2, 5)), runs),
                new ReplicaRecord.Merged(ID, copy),
                new ReplicaRecord.Merged(ID, copy, true),
                new ReplicaRecord.SettledElsewhere(ID, runs),
                new ReplicaRecord.TransientDuplicates(ID, runs),
                new ReplicaRecord.MoveAnnounced(ID, true, 3, true, runs),
                new ReplicaRecord.MoveAnnounced(ID, false, 4, false, new IdRangeSet()),
                new ReplicaRecord.Freeze(ID, 4),
                new ReplicaRecord.Thaw(ID),
                new ReplicaRecord.Resent(ID, ORIGIN, new MessageId(1, 3)),
                new ReplicaRecord.ChannelClosed(ID, new ChannelKey(2, 3, 4), true),
                new ReplicaRecord.Truncated(ID),
                new ReplicaRecord.CutBegun(ID, ends, dedupe, new AuxiliaryState()),
                new ReplicaRecord.Cut(MessageId.ZERO, ID, runs, IdRangeSet.of(ID)),
                new ReplicaRecord.Backfilled(copy),
                new ReplicaRecord.SettledTransients(
                        List.of(new ReplicaRecord.SettledTransients.Publish(ORIGIN, ID, true))),
                new ReplicaRecord.DeadLettersSettled(ID, 7, new MessageId(1, 3), runs),
                new ReplicaRecord.Committed(ID),
                new ReplicaRecord.Queued(
                        ID, new QueueEvent.Published(message(true), ORIGIN, 5, false, 0, LiveMessage.NEVER, KEY, null)),
                new ReplicaRecord.Queued(
                        ID, new QueueEvent.Requeued(IdRangeSet.range(1, 2, 5), new RequeueState(3, 0))),
                new ReplicaRecord.Queued(ID, new QueueEvent.Reserved(new MessageId(1, 7), 1)),
                new ReplicaRecord.Queued(ID, new QueueEvent.Unreserved()),
                new ReplicaRecord.Queued(ID, new QueueEvent.KeyAdded(new MessageId(1, 4), KEY)),
                new ReplicaRecord.Queued(ID, new QueueEvent.KeysTrimmed(6)),
                new ReplicaRecord.CutBegun(ID, ends, new DedupeTables(), auxiliary()),
                new ReplicaRecord.Queued(ID, DELAYED),
                new ReplicaRecord.Queued(ID, timed()),
                new ReplicaRecord.CutBegun(ID, ends, new DedupeTables(), auxiliaryWithTimes()));
    }

    /** The golden file holds the format on disk and between nodes. A change of this file is a change of the format. */
    @Test
    void everyRecordHasTheDocumentedBytes() {
        StringBuilder actual = new StringBuilder();
        for (ReplicaRecord each : records()) {
            actual.append(HexFormat.of().formatHex(ReplicaRecordCodec.encode(each)))
                    .append('\n');
        }
        assertThat(actual.toString().lines().toList()).isEqualTo(Golden.lines("replica-records.txt"));
    }

    @Test
    void decodingAndEncodingGivesTheSameBytes() {
        for (ReplicaRecord each : records()) {
            byte[] bytes = ReplicaRecordCodec.encode(each);
            ReplicaRecord decoded = ReplicaRecordCodec.decode(ByteBuffer.wrap(bytes));
            assertThat(decoded).hasSameClassAs(each);
            assertThat(ReplicaRecordCodec.encode(decoded)).isEqualTo(bytes);
        }
    }

    @Test
    void theDescriptionOfAMessageCanBeReadWithoutItsBody() {
        for (ReplicaRecord each : records()) {
            RecordWriter out = new RecordWriter(16);
            int described = ReplicaRecordCodec.writeHead(out, each);
            MessageCopy copy = ReplicaRecordCodec.copyOf(each);
            assertThat(described > 0).isEqualTo(copy != null);
            if (copy != null) {
                LiveMessage entry =
                        ReplicaRecordCodec.decodeEntry(ByteBuffer.wrap(Arrays.copyOf(out.toByteArray(), described)));
                assertThat(entry.id()).isEqualTo(copy.id());
                assertThat(entry.bodyBytes()).isEqualTo(3);
                assertThat(entry.isPersistent()).isTrue();
                assertThat(entry.priority()).isEqualTo(copy.priority());
                assertThat(entry.expiresAtMillis()).isEqualTo(copy.expiresAtMillis());
            }
        }
    }

    @Test
    void invalidBytesThrowOnlyTheExpectedException() {
        long seed = SourceHash.value();
        Random random = new Random(seed);
        List<byte[]> samples = new ArrayList<>();
        records().forEach(each -> samples.add(ReplicaRecordCodec.encode(each)));
        for (int round = 0; round < 50_000; round++) {
            byte[] bytes = samples.get(random.nextInt(samples.size())).clone();
            for (int change = random.nextInt(4); change >= 0; change--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            byte[] cut = Arrays.copyOf(bytes, random.nextInt(3) == 0 ? random.nextInt(bytes.length) : bytes.length);
            try {
                ReplicaRecordCodec.decode(ByteBuffer.wrap(cut));
            } catch (CodecException e) {
                continue;
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + HexFormat.of().formatHex(cut), e);
            }
        }
    }

    /** The index of the journal and checkpoints describe messages that are on disk alone. */
    @Test
    void anEntryTellsTheSizeOfLongProperties() {
        MessageId id = new MessageId(1, 9);
        for (int bytes : new int[] {10, 1023, 1024, 100_000}) {
            Message message = new Message("x", "q", new byte[bytes], new byte[7], true);
            RecordWriter out = new RecordWriter(64);
            ReplicaRecord record =
                    new ReplicaRecord.Backfilled(new MessageCopy(id, message, null, false, 0, Long.MAX_VALUE));
            int described = ReplicaRecordCodec.writeHead(out, record);
            LiveMessage entry = ReplicaRecordCodec.decodeEntry(ByteBuffer.wrap(out.toByteArray(), 0, described));
            assertThat(entry.bytes()).isEqualTo(bytes < 1024 ? 7 : bytes + 7);
        }
    }
}

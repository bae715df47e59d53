package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.queue.core.LiveHeap;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueFixtures;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What a replica does to a whole backlog takes little more memory than the backlog. */
class BacklogMemoryTest {
    private static final int MESSAGES = 500_000;
    private static final int BATCH = 1_000;
    private static final Message MESSAGE = new Message("", "q", new byte[2], new byte[8], true);

    private final ReplicaState state = new ReplicaState(true);
    private final LiveMessages live = state.queue().live();
    private long index;

    private MessageId nextId() {
        return new MessageId(1, ++index);
    }

    /** Adds a committed message that is only on disk, at the position of its index. */
    private void publish() {
        MessageId id = nextId();
        state.apply(new ReplicaRecord.Queued(id, QueueFixtures.published(MESSAGE, null, 0, false)));
        live.setPosition(id, id.index());
        live.detach(id);
        state.commit(id, entry -> {}, event -> {});
    }

    private void fill() {
        while (live.count() < MESSAGES) {
            publish();
        }
    }

    private static void assertUndone(ReplicaState replica) {
        replica.truncate(replica.baseEnd(), entry -> {});
        assertThat(replica.queue().live().ids()).isEqualTo(IdRangeSet.range(1, 1, MESSAGES));
        replica.queue()
                .live()
                .forEach(entry ->
                        assertThat(entry.position()).isEqualTo(entry.id().index()));
    }

    @Test
    void anUncommittedPurgeSharesTheMemoryOfACheckpoint() {
        fill();
        IdRangeSet unacked = IdRangeSet.of(new MessageId(1, 3), new MessageId(1, 2_000));
        QueueEvent.Purged purge = new QueueEvent.Purged(live.ids().minus(unacked));
        ReplicaCheckpoint before = ReplicaCheckpoint.of(state);
        LiveHeap heap = new LiveHeap();
        state.apply(new ReplicaRecord.Purged(nextId(), purge, unacked));
        ReplicaCheckpoint after = ReplicaCheckpoint.of(state);
        assertThat(heap.bytesPer(MESSAGES)).isLessThan(4);
        assertThat(live.ids()).isEqualTo(unacked);
        assertThat(after.positionsIn(1, 3_000)).containsExactlyInAnyOrder(before.positionsIn(1, 3_000));
        assertUndone(state);
    }

    @Test
    void uncommittedRemovalsTakeAsMuchMemoryAsTheirMessagesAlsoAfterARestart() {
        fill();
        LiveHeap heap = new LiveHeap();
        for (int first = 1; first <= MESSAGES; first += BATCH) {
            IdRangeSet ids = IdRangeSet.range(1, first, first + BATCH - 1);
            state.apply(new ReplicaRecord.Queued(nextId(), new QueueEvent.Settled(ids, QueueEvent.Reason.EXPIRED)));
        }
        assertThat(heap.bytesPer(MESSAGES)).isLessThan(8);

        ReplicaCheckpoint.Restored restored = new ReplicaCheckpoint.Restored(new RecordReader(Seams.checkpoint(state)));
        assertThat(heap.bytesPer(MESSAGES)).isLessThan(32);
        for (int position = 1; position <= MESSAGES; position++) {
            assertThat(restored.supplyPosition(new MessageId(1, position), position))
                    .isTrue();
        }
        assertUndone(restored.state());
        assertUndone(state);
    }

    @Test
    void recoveryKeepsNoBodiesOfMessagesThatWereSettledBeforeTheirBackfill() {
        IdRangeSet ids = IdRangeSet.range(1, 1, BATCH);
        QueueEvent.Settled acks = new QueueEvent.Settled(ids, QueueEvent.Reason.ACKED);
        ReplicaRecovery.apply(state, new ReplicaRecord.Queued(new MessageId(1, BATCH + 1), acks), 0);
        for (int position = BATCH; position > 0; position--) {
            MessageCopy copy = new MessageCopy(new MessageId(1, position), MESSAGE, null, false, 0, LiveMessage.NEVER);
            ReplicaRecovery.apply(state, new ReplicaRecord.Backfilled(copy), position);
        }
        state.truncate(state.baseEnd(), entry -> {});
        assertThat(live.ids()).isEqualTo(ids);
        live.forEach(entry -> {
            assertThat(entry.position()).isEqualTo(entry.id().index());
            assertThat(entry.message()).isNull();
        });
    }

    /** A slow consumer's acks lie between the publishes, so each message needs a range of its own. */
    @Test
    void theIdsThatAMirrorLacksTakeAFewBytesEach() {
        while (live.count() < MESSAGES) {
            publish();
            state.apply(new ReplicaRecord.Queued(nextId(), new QueueEvent.Unreserved()));
        }
        LiveHeap heap = new LiveHeap();
        IdRangeSet missingOnLeader = new IdRangeSet();
        ReplicaState mirror = new ReplicaState(true);
        for (MessageId from = MessageId.ZERO; from.compareTo(state.end()) <= 0; ) {
            ReplicaDiff diff = ReplicaDiff.of(state, from, state.end(), new IdRangeSet());
            missingOnLeader.addAll(diff.missing());
            IdRangeSet known = diff.known().minus(diff.missing());
            mirror.applyCut(new ReplicaRecord.Cut(from, diff.to(), diff.surplus(), known), entry -> {});
            from = new MessageId(1, diff.to().index() + 1);
        }
        assertThat(heap.bytesPer(2 * MESSAGES)).isLessThan(8);
        assertThat(missingOnLeader.equals(live.ids())).isTrue();
        assertThat(mirror.knownIds().size()).isEqualTo(MESSAGES);
    }

    @Test
    void aMergeRemembersItsPublishesInAFewBytesEach() {
        LiveHeap heap = new LiveHeap();
        for (int number = 1; number <= MESSAGES; number++) {
            MessageId id = new MessageId(0, number);
            PublishId publishId = new PublishId(1, 1, 1, number);
            state.apply(new ReplicaRecord.Merged(
                    nextId(), new MessageCopy(id, MESSAGE, publishId, true, 0, LiveMessage.NEVER)));
            live.setPosition(id, number);
            live.detach(id);
            state.commit(state.end(), entry -> {}, event -> {});
        }
        DedupeTables forCut = state.dedupeForCut();
        assertThat(heap.bytesPer(MESSAGES)).as("including the messages").isLessThan(26);
        assertThat(forCut.acceptedId(new PublishId(1, 1, 1, 1_234))).isEqualTo(new MessageId(0, 1_234));
    }

    @Test
    void theNewestResentDeadLettersAreRememberedInAFewBytesEach() {
        int max = DedupeTables.MAX_RESENT_ENTRIES;
        LongFunction<PublishId> deadLetter = number -> new PublishId(PublishId.DEAD_LETTER_NODE, 7, 1, number);
        DedupeTables dedupe = state.dedupe();
        LiveHeap heap = new LiveHeap();
        for (long number = 1; number <= 2 * max; number++) {
            dedupe.recordResent(deadLetter.apply(number), nextId());
        }
        assertThat(heap.bytesPer(max)).isLessThan(20);
        dedupe.undoRecordResent(deadLetter.apply(2 * max - 1), null);
        assertThat(dedupe.resentCount()).isEqualTo(max - 1);
        assertThat(LongStream.of(max, max + 1, 2 * max - 1, 2 * max)
                        .mapToObj(deadLetter)
                        .map(dedupe::resentId))
                .containsExactly(null, new MessageId(1, max + 1), null, new MessageId(1, 2 * max));
    }
}

package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.core.AuxiliaryState;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueFixtures;
import io.leveret.testing.SourceHash;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReplicaStateTest {
    private final long seed = seed();
    private final Random random = new Random(seed);

    private static long seed() {
        long seed = SourceHash.value();
        System.out.println("ReplicaStateTest seed " + seed);
        return seed;
    }

    private long index;
    private long number;
    private final List<MessageId> published = new ArrayList<>();

    private static final class Journal implements ReplicaOutput {
        final List<byte[]> records = new ArrayList<>();

        @Override
        public void append(ReplicaRecord record) {
            records.add(ReplicaRecordCodec.encode(record));
        }

        @Override
        public void onReleased(LiveMessage entry) {}

        @Override
        public void send(int node, ReplicaMessage message) {}
    }

    private ReplicaRecord.Event event(boolean isPersistentOnly) {
        MessageId id = new MessageId(1, ++index);
        PublishId publishId = new PublishId(1, 1, 1 + random.nextInt(2), ++number);
        boolean isPersistent = isPersistentOnly || random.nextBoolean();
        Message message = new Message("x", "q", new byte[2], new byte[3], isPersistent).withPublishId(publishId);
        switch (random.nextInt(published.isEmpty() ? 2 : 9)) {
            case 3, 4, 5 -> {
                MessageId settled = published.get(random.nextInt(published.size()));
                return new ReplicaRecord.Queued(
                        id, new QueueEvent.Settled(IdRangeSet.of(settled), QueueEvent.Reason.ACKED));
            }
            case 6 -> {
                return new ReplicaRecord.Merged(
                        id, new MessageCopy(new MessageId(0, index), message, publishId, true, 0, LiveMessage.NEVER));
            }
            case 7 -> {
                return new ReplicaRecord.Resent(id, publishId, new MessageId(1, 1));
            }
            case 8 -> {
                return random.nextBoolean()
                        ? new ReplicaRecord.Thaw(id)
                        : new ReplicaRecord.Purged(
                                id, new QueueEvent.Purged(IdRangeSet.of(published.get(0))), new IdRangeSet());
            }
            default -> {
                published.add(id);
                return new ReplicaRecord.Queued(
                        id, QueueFixtures.published(message, publishId, number, random.nextInt(4) == 0));
            }
        }
    }

    private static String content(ReplicaState state) {
        RecordWriter out = new RecordWriter(64);
        state.dedupe().write(out);
        return state.queue().live().ids() + " known " + state.knownIds() + " ends " + state.epochEnds() + " dedupe "
                + HexFormat.of().formatHex(out.toByteArray());
    }

    @Test
    void truncationRestoresTheEarlierState() {
        for (int round = 0; round < 500; round++) {
            index = 0;
            published.clear();
            ReplicaState state = new ReplicaState(true);
            List<String> contents = new ArrayList<>(List.of(content(state)));
            List<MessageId> points = new ArrayList<>(List.of(MessageId.ZERO));
            for (int step = 0; step < 30; step++) {
                ReplicaRecord.Event event = event(false);
                state.apply(event);
                contents.add(content(state));
                points.add(event.id());
            }
            while (points.size() > 1) {
                int back = random.nextInt(points.size());
                state.truncate(points.get(back), entry -> {});
                assertThat(content(state)).as("seed %d", seed).isEqualTo(contents.get(back));
                contents.subList(back + 1, contents.size()).clear();
                points.subList(back + 1, points.size()).clear();
            }
        }
    }

    @Test
    void aRestartRestoresTheStateOfOneEarlierMoment() {
        for (int round = 0; round < 300; round++) {
            index = 0;
            published.clear();
            ReplicaState state = new ReplicaState(true);
            Journal journal = new Journal();
            List<String> contents = new ArrayList<>(List.of(content(state)));
            for (int step = 0; step < 30; step++) {
                MessageId before = state.end();
                ReplicaRecord.Event event = event(true);
                state.apply(event);
                state.writeToJournal(event, before, journal);
                contents.add(content(state));
                if (random.nextInt(8) == 0) {
                    MessageId point = new MessageId(1, Math.max(1, state.end().index() - random.nextInt(4)));
                    state.truncate(point, entry -> {});
                    state.writeToJournal(new ReplicaRecord.Truncated(point), state.end(), journal);
                    index = point.index() + 100;
                    contents.add(content(state));
                }
                assertThat(contents).hasSize(journal.records.size() + 1);
            }
            int kept = random.nextInt(journal.records.size() + 1);
            ReplicaState found = new ReplicaState(true);
            for (int at = 0; at < kept; at++) {
                ReplicaRecovery.apply(
                        found, ReplicaRecordCodec.decode(ByteBuffer.wrap(journal.records.get(at))), at + 1);
            }
            assertThat(found.queue().live().ids().toString())
                    .as("seed %d", seed)
                    .isEqualTo(
                            contents.get(kept).substring(0, contents.get(kept).indexOf(" known")));
        }
    }

    /** A replica of 1.1.0 sends its copies unflagged, which the simulation's replicas never do. */
    @Test
    void aMergedMessageIsFlaggedAsRedelivered() {
        ReplicaState state = new ReplicaState(true);
        Message message = new Message("x", "q", new byte[2], new byte[3], true);
        MessageCopy copy = new MessageCopy(new MessageId(1, 1), message, null, false, 0, LiveMessage.NEVER);
        state.apply(new ReplicaRecord.Merged(new MessageId(2, 1), copy));
        assertThat(state.queue().live().get(copy.id()).isRedelivered()).isTrue();
    }

    @Test
    void aRestartedReplicaCanUndoAllUncommittedEvents() {
        ReplicaState found = new ReplicaState(true);
        Message message = new Message("x", "q", new byte[2], new byte[3], true);
        for (int at = 1; at <= 200_000; at++) {
            QueueEvent published = QueueFixtures.published(message, null, 0, false);
            ReplicaRecovery.apply(found, new ReplicaRecord.Queued(new MessageId(1, at), published), at);
        }
        ReplicaRecovery.apply(found, new ReplicaRecord.Truncated(new MessageId(1, 10)), 200_001);
        ReplicaRecovery.finish(found);
        assertThat(found.queue().live().count()).isEqualTo(10);
    }

    @Test
    void aRestartKeepsOnlyUncommittedEventsInItsTail() {
        int events = 5 * ReplicaState.COMMIT_RECORD_INTERVAL;
        ReplicaState state = new ReplicaState(true);
        Journal journal = new Journal();
        ReplicaState found = new ReplicaState(true);
        int read = 0;
        for (int step = 0; step < events; step++) {
            MessageId before = state.end();
            ReplicaRecord.Event event = event(true);
            state.apply(event);
            state.writeToJournal(event, before, journal);
            if (random.nextInt(50) == 0) {
                long uncommitted = state.end().index() - state.baseEnd().index();
                MessageId point = new MessageId(1, state.end().index() - random.nextInt((int) uncommitted + 1));
                if (random.nextBoolean()) {
                    state.commit(point, entry -> {}, committed -> {});
                } else if (point.index() > 0) {
                    state.truncate(point, entry -> {});
                    state.writeToJournal(new ReplicaRecord.Truncated(point), state.end(), journal);
                }
            }
            while (read < journal.records.size()) {
                ByteBuffer record = ByteBuffer.wrap(journal.records.get(read++));
                ReplicaRecovery.apply(found, ReplicaRecordCodec.decode(record), read);
            }
            assertThat(found.tailSize())
                    .as("seed %d", seed)
                    .isBetween(state.tailSize(), state.tailSize() + 2 * ReplicaState.COMMIT_RECORD_INTERVAL);
        }
        assertThat(found.queue().live().ids().toString())
                .as("seed %d", seed)
                .isEqualTo(state.queue().live().ids().toString());
    }

    @Test
    void transientMessagesAreUnknownAfterARestartUnlessTheyWereSettled() {
        ReplicaState state = new ReplicaState(true);
        Journal journal = new Journal();
        for (int at = 1; at <= 3; at++) {
            PublishId publishId = new PublishId(1, 1, 1, at);
            Message message = new Message("x", "q", new byte[2], new byte[3], at == 2).withPublishId(publishId);
            put(state, journal, QueueFixtures.published(message, publishId, 1, false));
        }
        put(state, journal, new QueueEvent.Settled(IdRangeSet.of(new MessageId(1, 1)), QueueEvent.Reason.ACKED));

        ReplicaState found = restarted(journal);
        assertThat(found.queue().live().ids().toString()).isEqualTo("[1/2]");
        assertThat(found.knownIds())
                .as("the settled message, the persistent one, and the settle")
                .isEqualTo(IdRangeSet.of(new MessageId(1, 1), new MessageId(1, 2), new MessageId(1, 4)));
        assertThat(found.dedupe().acceptedId(new PublishId(1, 1, 1, 1)))
                .as("a copy of the settled message is recognised")
                .isEqualTo(new MessageId(1, 1));
        assertThat(found.dedupe().acceptedId(new PublishId(1, 1, 1, 3))).isNull();
    }

    @Test
    void aRestartKnowsASettledTransientMessageThatHadLeftMemory() {
        PublishId publishId = new PublishId(1, 1, 1, 1);
        MessageId message = new MessageId(1, 1);
        ReplicaState state = new ReplicaState(true);
        Journal journal = new Journal();
        put(state, journal, QueueFixtures.published(transientMessage(publishId), publishId, 1, false));
        state.queue().live().setPosition(message, 7);
        assertThat(state.queue().live().detach(message)).isTrue();
        put(state, journal, new QueueEvent.Settled(IdRangeSet.of(message), QueueEvent.Reason.ACKED));

        assertThat(restarted(journal).dedupe().acceptedId(publishId)).isEqualTo(message);
    }

    private static Message transientMessage(PublishId publishId) {
        return new Message("x", "q", new byte[2], new byte[3], false).withPublishId(publishId);
    }

    @Test
    void aRestartKnowsTheLastCopyOfAPublishWhenAnEarlierOneWasUndone() {
        PublishId publishId = new PublishId(1, 1, 1, 1);
        ReplicaState state = new ReplicaState(true);
        Journal journal = new Journal();
        put(state, journal, QueueFixtures.published(transientMessage(publishId), publishId, 1, false));
        put(state, journal, new QueueEvent.Settled(IdRangeSet.of(new MessageId(1, 1)), QueueEvent.Reason.ACKED));
        state.truncate(MessageId.ZERO, entry -> {});
        state.writeToJournal(new ReplicaRecord.Truncated(MessageId.ZERO), state.end(), journal);
        MessageId second = new MessageId(2, 1);
        QueueEvent again = QueueFixtures.published(transientMessage(publishId), publishId, 1, true);
        state.apply(new ReplicaRecord.Queued(second, again));
        ReplicaRecord.Event settled = new ReplicaRecord.Queued(
                new MessageId(2, 2), new QueueEvent.Settled(IdRangeSet.of(second), QueueEvent.Reason.ACKED));
        state.apply(settled);
        state.writeToJournal(settled, second, journal);

        ReplicaState found = restarted(journal);
        assertThat(found.dedupe().acceptedId(publishId)).isEqualTo(second);
        assertThat(found.knownIds().contains(second)).isTrue();
    }

    @Test
    void aTransientMessageThatTheLeaderHadDroppedStaysSettledAfterARestart() {
        MessageId message = new MessageId(1, 1);
        PublishId publishId = new PublishId(1, 1, 1, 1);
        ReplicaState state = new ReplicaState(true);
        Journal journal = new Journal();
        put(state, journal, QueueFixtures.published(transientMessage(publishId), publishId, 1, false));
        MirrorCore mirror = new MirrorCore(1, 1, 1, 0, state, journal);
        mirror.updatePlacement(new ReplicaSet(1, 2, 2, 2, true, 2, List.of(), Map.of(), ReplicaSet.Departed.NONE));
        mirror.onConnected(2);
        ReplicaMessage.SessionId session = new ReplicaMessage.SessionId(1, 1, mirror.lastHelloNumber());
        MessageId end = new MessageId(2, 1);
        EpochEndIndexes ends = new EpochEndIndexes();
        ends.set(2, 1);
        mirror.onMessage(
                2,
                new ReplicaMessage.CutBegin(
                        2, session, end, end, ends, new DedupeTables(), new IdRangeSet(), new AuxiliaryState()));
        mirror.onMessage(
                2,
                new ReplicaMessage.Compared(
                        2, session, 1, MessageId.ZERO, end, new IdRangeSet(), IdRangeSet.of(message, end)));
        mirror.onMessage(2, new ReplicaMessage.Drop(2, session, 2, IdRangeSet.of(message)));

        assertThat(state.knownIds().contains(message)).isTrue();
        assertThat(restarted(journal).knownIds().contains(message)).isTrue();
    }

    @Test
    void aCutReplicaNeedNotHearOfTheCommitOfWhatWasBefore() {
        ReplicaState leader = new ReplicaState(true);
        Journal journal = new Journal();
        PublishId publishId = new PublishId(1, 1, 1, 1);
        put(leader, journal, QueueFixtures.published(transientMessage(publishId), publishId, 1, false));
        leader.apply(new ReplicaRecord.ChannelClosed(new MessageId(1, 2), ChannelKey.of(publishId), false));

        assertThat(leader.dedupe().channelCount())
                .as("the end is not committed")
                .isOne();
        assertThat(leader.dedupeForCut().channelCount()).isZero();
        leader.commit(leader.end(), entry -> {}, event -> {});
        assertThat(leader.dedupe().channelCount()).isZero();
    }

    private static ReplicaState restarted(Journal journal) {
        ReplicaState found = new ReplicaState(true);
        for (byte[] record : journal.records) {
            ReplicaRecovery.apply(found, ReplicaRecordCodec.decode(ByteBuffer.wrap(record)), 1);
        }
        ReplicaRecovery.finish(found);
        return found;
    }

    private static void put(ReplicaState state, Journal journal, QueueEvent event) {
        MessageId before = state.end();
        ReplicaRecord.Event record = new ReplicaRecord.Queued(new MessageId(1, before.index() + 1), event);
        state.apply(record);
        state.writeToJournal(record, before, journal);
    }

    @Test
    void aPurgeMakesAllLowerIdsKnownExceptKeptAndMissingMessages() {
        ReplicaState mirror = new ReplicaState(false);
        mirror.apply(new ReplicaRecord.Purged(
                new MessageId(3, 9),
                new QueueEvent.Purged(IdRangeSet.range(3, 1, 4)),
                IdRangeSet.of(new MessageId(3, 5))));
        assertThat(mirror.knownIds().contains(new MessageId(2, 70)))
                .as("an id of an epoch that this replica has not seen")
                .isTrue();
        assertThat(mirror.knownIds().contains(new MessageId(3, 2))).isTrue();
        assertThat(mirror.knownIds().contains(new MessageId(3, 5)))
                .as("a message that is still to be backfilled")
                .isFalse();
    }
}

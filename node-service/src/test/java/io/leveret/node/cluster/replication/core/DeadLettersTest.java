package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.PublishOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A target recognises a dead letter by its source and its id there, whichever node leads the source. It forgets the
 * dead letter when the source reports that it has left.
 */
class DeadLettersTest {
    private static final long SOURCE = 77;
    private static final ChannelKey FIRST = new ChannelKey(9, 1, 50);
    private static final ChannelKey SECOND = new ChannelKey(3, 1, 51);

    private final LeaderFixture target = new LeaderFixture(LeaderFixture.settings(1), ProtocolRules.ALL);

    private static Message deadLetter(long epoch, long index) {
        return new Message("x", "q", new byte[2], new byte[1], true)
                .withPublishId(PublishId.ofDeadLetter(SOURCE, new MessageId(epoch, index)));
    }

    private void open(ChannelKey channel, long session, long sourceEpoch) {
        target.core.onMessage(new OriginMessage.Open(channel, 5, session, SOURCE, sourceEpoch));
    }

    private void send(ChannelKey channel, long session, long number, Message deadLetter) {
        target.core.onMessage(new OriginMessage.Publish(channel, 5, session, number, number, 0, deadLetter, false));
    }

    private void settled(ChannelKey channel, long session, MessageId floor, IdRangeSet deadLetters) {
        target.core.onMessage(new OriginMessage.DeadLettersSettled(channel, 5, session, SOURCE, floor, deadLetters));
        target.fsync();
    }

    private long count() {
        return target.state.queue().live().count();
    }

    @Test
    void aNewLeaderOfTheSourceCausesNoDuplicate() {
        open(FIRST, 1, 4);
        send(FIRST, 1, 1, deadLetter(4, 12));
        send(FIRST, 1, 2, deadLetter(4, 10));
        target.fsync();
        assertThat(target.taken()).contains("ack 1..2");
        open(SECOND, 1, 6);
        send(SECOND, 1, 1, deadLetter(4, 10));
        send(SECOND, 1, 2, deadLetter(4, 12));
        send(SECOND, 1, 3, deadLetter(4, 11));
        target.fsync();
        assertThat(count()).isEqualTo(3);
        assertThat(target.taken()).contains("ack 1..3");
    }

    @Test
    void aCopyIsConfirmedWhenTheFirstIsCommitted() {
        open(FIRST, 1, 4);
        send(FIRST, 1, 1, deadLetter(4, 1));
        open(SECOND, 1, 6);
        send(SECOND, 1, 1, deadLetter(4, 1));
        target.core.advance();
        assertThat(target.taken()).doesNotContain("ack 1..1");
        target.fsync();
        assertThat(target.taken()).contains("ack 1..1");
        assertThat(count()).isEqualTo(1);
    }

    @Test
    void aSettledDeadLetterIsRememberedUntilItsSourceHasSettledIt() {
        open(FIRST, 1, 4);
        send(FIRST, 1, 1, deadLetter(4, 1));
        target.settle(1);
        target.fsync();
        send(FIRST, 1, 2, deadLetter(4, 1));
        assertThat(count())
                .as("the first was consumed here, so the copy is not accepted")
                .isZero();
        settled(FIRST, 1, MessageId.ZERO, IdRangeSet.of(new MessageId(4, 1)));
        assertThat(target.state.dedupe().deadLetterSources()).isEmpty();
        assertThat(target.state.dedupe().channelCount()).isZero();
    }

    @Test
    void theFloorCoversAllOlderDeadLetters() {
        open(FIRST, 1, 4);
        send(FIRST, 1, 1, deadLetter(3, 9));
        send(FIRST, 1, 2, deadLetter(4, 1));
        send(FIRST, 1, 3, deadLetter(4, 2));
        send(FIRST, 1, 4, deadLetter(4, 3));
        settled(FIRST, 1, new MessageId(4, 2), IdRangeSet.of(new MessageId(4, 3)));
        assertThat(target.state.dedupe().acceptedId(PublishId.ofDeadLetter(SOURCE, new MessageId(4, 2))))
                .isNotNull();
        for (MessageId gone : List.of(new MessageId(3, 9), new MessageId(4, 1), new MessageId(4, 3))) {
            assertThat(target.state.dedupe().acceptedId(PublishId.ofDeadLetter(SOURCE, gone)))
                    .isNull();
        }
    }

    @Test
    void aReplacedLeaderOfTheSourceIsRefused() {
        open(FIRST, 1, 4);
        send(FIRST, 1, 1, deadLetter(4, 1));
        open(SECOND, 1, 6);
        send(SECOND, 1, 1, deadLetter(4, 1));
        settled(SECOND, 1, MessageId.ZERO, IdRangeSet.of(new MessageId(4, 1)));
        target.taken();
        send(FIRST, 1, 1, deadLetter(4, 1));
        open(FIRST, 2, 4);
        send(FIRST, 2, 1, deadLetter(4, 1));
        assertThat(target.taken()).containsExactly("not leader 1", "not leader 2");
        assertThat(count()).isEqualTo(1);
    }

    @Test
    void deadLettersOfADeletedQueueAreForgotten() {
        open(FIRST, 1, 4);
        send(FIRST, 1, 1, deadLetter(4, 1));
        target.fsync();
        target.core.tick(0);
        assertThat(target.state.dedupe().deadLetterSources()).containsExactly(SOURCE);
        target.deletedQueues.add(SOURCE);
        target.core.tick(0);
        target.fsync();
        assertThat(target.state.dedupe().deadLetterSources()).isEmpty();
    }

    @Test
    void aDeletedSourceIsForgottenEvenIfAllItsDeadLettersAreSettled() {
        LeaderLog log = new LeaderLog(
                target.state, new InSyncSet(1, target.placement, ProtocolRules.ALL), target, ProtocolRules.ALL);
        DeadLetterSources sources = new DeadLetterSources(log, target);
        Map<ChannelKey, OriginChannel> origins = new HashMap<>();
        assertThat(sources.admit(new OriginMessage.Open(FIRST, 5, 1, SOURCE, 4), origins))
                .isTrue();
        sources.removeDeletedSources();
        assertThat(sources.count()).isEqualTo(1);
        target.deletedQueues.add(SOURCE);
        sources.removeDeletedSources();
        assertThat(sources.count()).isZero();
    }

    @Test
    void aFreezeKeepsOlderDeadLetters() {
        DedupeTables dedupe = new DedupeTables();
        PublishId deadLetter = PublishId.ofDeadLetter(SOURCE, new MessageId(4, 1));
        dedupe.accept(deadLetter, 5, 1);
        dedupe.accept(PublishId.ofDeadLetter(SOURCE, new MessageId(4, 2)), 9, 1);
        dedupe.freeze(8);
        dedupe.removeDeadLetters(SOURCE, new MessageId(4, 3), new IdRangeSet());
        assertThat(dedupe.acceptedId(deadLetter)).isEqualTo(new MessageId(5, 1));
        assertThat(dedupe.acceptedId(PublishId.ofDeadLetter(SOURCE, new MessageId(4, 2))))
                .isNull();
        dedupe.thaw();
        dedupe.removeDeadLetters(SOURCE, new MessageId(4, 3), new IdRangeSet());
        assertThat(dedupe.channelCount()).isZero();
    }

    @Test
    void theCodesOfOutcomesAreFixed() {
        Map<PublishOutcome, Integer> codes = Map.of(
                PublishOutcome.UNKNOWN, 0,
                PublishOutcome.CONFIRMED, 1,
                PublishOutcome.FULL, 2,
                PublishOutcome.TOO_FEW_REPLICAS, 3,
                PublishOutcome.OVERLOADED, 4,
                PublishOutcome.UNAVAILABLE, 5,
                PublishOutcome.OUT_OF_ORDER, 6);
        codes.forEach((outcome, code) -> {
            ByteBuffer frame = OriginMessageCodec.encodeHead(new OriginMessage.PublishResult(FIRST, 1, 2, outcome));
            assertThat(frame).isEqualTo(ByteBuffer.wrap(new byte[] {4, 9, 1, 50, 1, 2, code.byteValue()}));
        });
        assertThat(OriginMessageCodec.decode(ByteBuffer.wrap(new byte[] {4, 9, 1, 50, 1, 2, (byte) 200})))
                .isEqualTo(new OriginMessage.PublishResult(FIRST, 1, 2, PublishOutcome.UNKNOWN));
    }

    @Test
    void aNewLeaderGetsNoDeadLetterThatWasSentBehindARefusedOne() {
        List<String> log = new ArrayList<>();
        OriginCore origin = new OriginCore(FIRST, new DeadLetterSource(SOURCE, 4), new OriginOutput() {
            @Override
            public void send(int leader, OriginMessage.ToLeader message) {
                if (message instanceof OriginMessage.Publish publish && leader != 2) {
                    log.add("sent " + publish.number() + " to " + leader);
                }
            }

            @Override
            public void onResult(long number, PublishOutcome outcome) {
                log.add(number + " " + outcome);
            }

            @Override
            public void onFinished() {}
        });
        origin.updateLeader(2, 5, 1);
        origin.publish(1, deadLetter(4, 1), false, false, 0);
        origin.publish(2, deadLetter(4, 2), false, false, 0);
        origin.onMessage(new OriginMessage.PublishResult(FIRST, 1, 1, PublishOutcome.FULL));
        origin.updateLeader(3, 6, 1);
        origin.publish(3, deadLetter(4, 1), true, false, 0);
        origin.updateLeader(4, 7, 1);
        assertThat(log).containsExactly("1 FULL", "2 UNAVAILABLE", "sent 3 to 3", "sent 3 to 4");
    }

    @Test
    void anOriginOfDeadLettersHasNoDeadlineAndDropsThemWhenItCloses() {
        List<String> log = new ArrayList<>();
        OriginCore origin = new OriginCore(FIRST, new DeadLetterSource(SOURCE, 4), new OriginOutput() {
            @Override
            public void send(int leader, OriginMessage.ToLeader message) {
                log.add(
                        message instanceof OriginMessage.Open open
                                ? "open " + open.source() + " " + open.sourceEpoch()
                                : message.getClass().getSimpleName());
            }

            @Override
            public void onResult(long number, PublishOutcome outcome) {
                log.add("answered " + number);
            }

            @Override
            public void onFinished() {
                log.add("finished");
            }
        });
        origin.publish(1, deadLetter(4, 1), false, false, 0);
        origin.tick(Long.MAX_VALUE / 4);
        origin.sendDeadLettersSettled(MessageId.ZERO, IdRangeSet.of(new MessageId(4, 1)));
        assertThat(log).isEmpty();
        origin.updateLeader(2, 5, 1);
        origin.sendDeadLettersSettled(MessageId.ZERO, IdRangeSet.of(new MessageId(4, 1)));
        assertThat(log).containsExactly("open 77 4", "Publish", "DeadLettersSettled");
        origin.close();
        origin.updateLeader(3, 6, 1);
        assertThat(log.subList(3, log.size())).containsExactly("Close", "open 77 4", "Close");
        assertThat(origin.pendingCount()).isZero();
        origin.onMessage(new OriginMessage.PublishResult(FIRST, 1, 2, PublishOutcome.CONFIRMED));
        assertThat(log).endsWith("finished").doesNotContain("answered 1");
    }
}

package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.Subscription.Settlement;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RequeueCountsTest {
    @Test
    void behavesLikeAMapAndSurvivesEncoding() {
        Random random = new Random(7);
        RequeueCounts counts = new RequeueCounts();
        Map<MessageId, RequeueState> expected = new HashMap<>();
        for (int round = 0; round < 2_000; round++) {
            MessageId from = new MessageId(1 + random.nextInt(2), 900 + random.nextInt(300));
            MessageId to = new MessageId(from.epoch(), from.index() + random.nextInt(round % 5 == 0 ? 150 : 4));
            RequeueState state = new RequeueState(1 + random.nextInt(2), 1000 * random.nextInt(2));
            boolean isRemoval = random.nextInt(3) == 0;
            if (isRemoval) {
                counts.removeAbsent(from, to, new LiveMessages());
            } else {
                counts.set(IdRangeSet.range(from, to), state);
            }
            for (MessageId id = from; id.compareTo(to) <= 0; id = id.next()) {
                expected.compute(id, (key, old) -> isRemoval ? null : state);
            }

            RecordWriter out = new RecordWriter();
            counts.copy().write(out, true);
            Map<MessageId, RequeueState> actual = new HashMap<>();
            RequeueCounts.read(new RecordReader(out.toByteArray()), true)
                    .forEach((epoch, index, each) -> actual.put(new MessageId(epoch, index), each));
            assertThat(actual).isEqualTo(expected);

            out.reset();
            counts.writeBlocks(out);
            actual.clear();
            RequeueCounts.readBlocks(new RecordReader(out.toByteArray()), true)
                    .forEach((epoch, index, each) -> actual.put(new MessageId(epoch, index), each));
            assertThat(actual).isEqualTo(expected);
            assertThat(counts.get(to.epoch(), to.index())).isEqualTo(isRemoval ? RequeueState.NONE : state);
        }
    }

    @Test
    void scatteredDeadLettersTakeLessThanAByteEach() {
        RequeueCounts counts = new RequeueCounts();
        for (int i = 0; i < 100_000; i++) {
            counts.set(1, 3L * i, new RequeueState(21, RequeueState.Death.EXHAUSTED));
            counts.set(1, 3L * i, new RequeueState(21, RequeueState.Death.DELIVERY_LIMIT));
        }
        RecordWriter out = new RecordWriter();
        counts.writeBlocks(out);
        assertThat(out.length()).isLessThan(50_000);
    }

    @Test
    void messagesThatHaveLeftTheQueueTakeNoMemory() {
        LeaderFixture queue = new LeaderFixture();
        queue.configure(Map.of("x-queue-type", "quorum"));
        queue.publish("acked", "purged");
        LeaderFixture.Client client = queue.consume(2);
        queue.inside(() -> client.subscription.settle(1, 2, Settlement.REQUEUE));
        assertThat(queue.state.requeueCounts().isEmpty()).isFalse();

        queue.inside(() -> {
            client.subscription.settle(3, 3, Settlement.ACK);
            client.subscription.close();
            queue.leader.purge();
        });

        assertThat(queue.state.requeueCounts().isEmpty()).isTrue();
    }
}

package io.leveret.node.cluster.replication.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.PublishOutcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OriginCoreTest {
    private static final ChannelKey CHANNEL = new ChannelKey(1, 1, 1);
    private static final Message MESSAGE = new Message("x", "q", new byte[2], new byte[1], true);

    private final List<String> log = new ArrayList<>();
    private final OriginCore origin = new OriginCore(CHANNEL, 100, new OriginOutput() {
        @Override
        public void send(int leader, OriginMessage.ToLeader message) {
            if (message instanceof OriginMessage.Publish publish) {
                log.add(leader + ":" + publish.number() + (publish.firstEpoch() != 0 ? "!" : "") + " floor "
                        + publish.floor());
            } else {
                log.add(leader + ":" + message.getClass().getSimpleName() + message.session());
            }
        }

        @Override
        public void onResult(long number, PublishOutcome outcome) {
            log.add((outcome.isConfirmed() ? "ack " : "nack ") + number);
        }

        @Override
        public void onFinished() {
            log.add("finished");
        }
    });

    private void answer(long from, long to, boolean isConfirmed) {
        origin.onMessage(new OriginMessage.PublishResult(
                CHANNEL, from, to, isConfirmed ? PublishOutcome.CONFIRMED : PublishOutcome.UNKNOWN));
    }

    private List<String> taken() {
        List<String> all = List.copyOf(log);
        log.clear();
        return all;
    }

    @Test
    void everyNewLeaderGetsAllUnansweredPublishesInOrder() {
        origin.publish(1, MESSAGE, false, false, 0);
        origin.updateLeader(2, 7, 1);
        origin.publish(3, MESSAGE, false, false, 0);
        origin.publish(4, MESSAGE, false, false, 0);
        assertThat(taken()).containsExactly("2:Open1", "2:1 floor 1", "2:3 floor 1", "2:4 floor 1");
        answer(1, 1, true);
        origin.updateLeader(3, 8, 1);
        assertThat(taken()).containsExactly("ack 1", "3:Open2", "3:3! floor 3", "3:4! floor 3");
    }

    @Test
    void acksOfATransactionAreSentToEveryNewLeaderUntilTheyAreAnswered() {
        origin.updateLeader(2, 7, 1);
        origin.publish(1, MESSAGE, false, false, 0);
        origin.settle(2, IdRangeSet.range(7, 1, 3), 0);
        origin.publish(3, MESSAGE, false, false, 0);
        assertThat(taken()).containsExactly("2:Open1", "2:1 floor 1", "2:Settle1", "2:3 floor 1");
        answer(1, 1, true);
        origin.updateLeader(3, 8, 1);
        assertThat(taken()).containsExactly("ack 1", "3:Open2", "3:Settle2", "3:3! floor 2");
        answer(2, 3, true);
        assertThat(taken()).containsExactly("ack 2", "ack 3");
        origin.settle(4, new IdRangeSet(), 0);
        origin.tick(100);
        assertThat(taken()).containsExactly("3:Settle2", "nack 4");
    }

    @Test
    void aNewConnectionOrARefusalStartsAnotherSession() {
        origin.publish(1, MESSAGE, false, false, 0);
        origin.updateLeader(2, 7, 1);
        origin.updateLeader(2, 7, 1);
        assertThat(taken()).hasSize(2);
        origin.updateLeader(2, 7, 2);
        assertThat(taken()).containsExactly("2:Open2", "2:1! floor 1");
        origin.onMessage(new OriginMessage.NotLeader(CHANNEL, 7, 1));
        origin.openSession();
        assertThat(taken()).as("the refusal of an older session is ignored").isEmpty();
        origin.onMessage(new OriginMessage.NotLeader(CHANNEL, 7, 2));
        origin.publish(2, MESSAGE, false, false, 0);
        assertThat(taken()).as("nothing is sent without a session").isEmpty();
        origin.openSession();
        assertThat(taken()).containsExactly("2:Open3", "2:1! floor 1", "2:2 floor 1");
    }

    @Test
    void onlyUnansweredPublishesAreAnswered() {
        origin.updateLeader(2, 7, 1);
        for (int number = 1; number <= 40; number++) {
            origin.publish(number, MESSAGE, false, false, 0);
        }
        taken();
        answer(3, 3, false);
        answer(1, 4, true);
        answer(2, 3, true);
        assertThat(taken()).containsExactly("nack 3", "ack 1", "ack 2", "ack 4");
        assertThat(origin.pendingCount()).isEqualTo(36);
    }

    @Test
    void whatOthersPublishAgainDoesNotReachTheNextLeader() {
        origin.updateLeader(2, 7, 1);
        origin.publish(1, MESSAGE, false, false, 0);
        origin.updateLeader(ReplicaSet.NO_NODE, 0, 0);
        origin.publish(2, MESSAGE, false, false, 0);
        taken();
        origin.discardPending();
        origin.close();
        origin.updateLeader(3, 8, 1);
        assertThat(taken()).containsExactly("3:Open2", "3:Close2");
        assertThat(origin.pendingCount()).isZero();
    }

    @Test
    void aPublishBeyondItsDeadlineIsRefusedAndForgotten() {
        origin.publish(1, MESSAGE, false, false, 0);
        origin.publish(2, MESSAGE, false, false, 50);
        origin.tick(99);
        assertThat(taken()).isEmpty();
        origin.tick(100);
        assertThat(taken()).containsExactly("nack 1");
        origin.updateLeader(2, 7, 1);
        assertThat(taken()).containsExactly("2:Open1", "2:2 floor 2");
    }

    @Test
    void aDeletedQueueConfirmsEverything() {
        origin.updateLeader(2, 7, 1);
        origin.publish(1, MESSAGE, false, false, 0);
        taken();
        origin.onQueueDeleted();
        origin.publish(2, MESSAGE, false, false, 0);
        assertThat(taken()).containsExactly("ack 1", "ack 2");
    }

    @Test
    void theLeaderIsToldOfAClosedChannelWhenAllIsAnswered() {
        origin.updateLeader(2, 7, 1);
        origin.publish(1, MESSAGE, false, false, 0);
        origin.close();
        taken();
        answer(1, 1, true);
        assertThat(taken()).containsExactly("ack 1", "2:Close1");
        origin.updateLeader(3, 8, 1);
        assertThat(taken())
                .as("the next leader may not know that the channel is closed")
                .containsExactly("3:Open2", "3:Close2");
        answer(2, 2, true);
        assertThat(taken()).containsExactly("finished");
    }
}

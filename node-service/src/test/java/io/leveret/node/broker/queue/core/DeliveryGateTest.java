package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.DuplicateSettings.Claims;
import io.leveret.node.broker.queue.Subscription.Settlement;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeliveryGateTest {
    private final LeaderFixture queue = new LeaderFixture();

    @BeforeEach
    void reserve() {
        configure(Claims.ALWAYS);
        commitAll();
    }

    private void configure(Claims claims) {
        queue.inside(() -> queue.leader.configure(new DuplicateSettings(claims, null)));
    }

    private void commitAll() {
        queue.commit(queue.index);
    }

    private void publishBacklog(int count) {
        queue.publish(IntStream.range(0, count).mapToObj(each -> "m").toArray(String[]::new));
        commitAll();
    }

    /** Returns the number of ready messages that the next leader would mark as redelivered. */
    private long suspects() {
        LiveMessages live = queue.state.live();
        long reserved =
                live.ids(MessageId.ZERO, queue.state.reservation().upTo()).size();
        return reserved - (live.count() - live.readyCount());
    }

    @Test
    void aSlowConsumerReservesOnlyWhatItTakes() {
        publishBacklog(200);
        assertThat(suspects()).isZero();

        LeaderFixture.Client client = queue.consume(10);
        assertThat(client.got).as("before the reservation is replicated").isEmpty();
        commitAll();
        queue.loop.advanceMillis(1_000);
        queue.inside(() -> client.subscription.settle(1, 1, Settlement.ACK));
        commitAll();

        assertThat(client.got).hasSize(11);
        assertThat(suspects()).isZero();
    }

    @Test
    void aConsumerThatKeepsUpNeedsOneReservation() {
        LeaderFixture.Client client = queue.consume(0);
        queue.events.clear();
        for (int i = 1; i <= 50; i++) {
            queue.publish("m");
            assertThat(client.got).as("before the commit").hasSize(i - 1);
            commitAll();
            queue.loop.advanceMillis(30);
        }
        assertThat(client.got).hasSize(50);
        assertThat(queue.events).hasSize(1);

        queue.inside(() -> client.subscription.cancel());
        publishBacklog(100);
        queue.loop.advanceMillis(300);
        assertThat(suspects()).as("after it has left").isZero();
    }

    @Test
    void aFastConsumerOfABacklogRarelyWaits() {
        publishBacklog(3_000);
        LeaderFixture.Client client = queue.consume(1);
        int waits = 0;
        for (int acked = 1; acked <= 2_000; acked++) {
            if (client.got.size() < acked) {
                waits++;
            }
            commitAll();
            long number = acked;
            queue.inside(() -> client.subscription.settle(number, number, Settlement.ACK));
            queue.loop.advanceMillis(1);
        }

        assertThat(waits).as("only until its rate is known").isLessThan(110);
        assertThat(suspects()).isLessThan(210);
    }

    @Test
    void messagesThatWaitForTheirCommitNeitherExpireNorOverflow() {
        for (Map<String, Object> arguments : List.<Map<String, Object>>of(
                Map.of("x-message-ttl", 0),
                Map.of("x-max-length", 1),
                Map.of("x-max-length", 1, "x-overflow", "reject-publish"))) {
            queue.configure(arguments);
            LeaderFixture.Client client = queue.consume(3);
            queue.publish("a", "b");
            queue.loop.advanceMillis(5);
            queue.publish("c");
            commitAll();
            commitAll();

            assertThat(client.got).as("%s", arguments).containsExactly("1:a", "2:b", "3:c");
        }
    }

    @Test
    void deliveriesAreFreeOnceTheReservationHasEndedEverywhere() {
        configure(Claims.AFTER_MOVES);
        long unreserved = queue.index;
        LeaderFixture.Client client = queue.consume(0);
        queue.publish("m");
        assertThat(client.got).isEmpty();

        queue.commit(unreserved);

        assertThat(client.got).hasSize(1);
        assertThat(queue.state.auxiliary().isEmpty()).isTrue();
    }
}

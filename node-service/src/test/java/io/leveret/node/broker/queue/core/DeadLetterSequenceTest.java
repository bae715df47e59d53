package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.vhost.StoredQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order in which each target gets its dead letters, and the flag on repeats. */
class DeadLetterSequenceTest extends DeadLetterSourceFixture {
    @Test
    void orderIsKeptIfOnlyTheLaterOnesWaitForASecondTarget() {
        StoredQueue first = declare("first", Map.of());
        StoredQueue second = declare("second", Map.of());
        first.hasLeader = false;
        expire(numbers(BURST).subList(0, BURST / 2), "first", "second");
        second.hasLeader = false;
        expire(numbers(BURST).subList(BURST / 2, BURST), "first", "second");
        first.hasLeader = true;
        elapse();
        assertThat(bodies(first)).isEqualTo(numbers(BURST));
        second.hasLeader = true;
        elapse();
        assertThat(bodies(second)).isEqualTo(numbers(BURST));
        assertThat(pending()).isZero();
    }

    @Test
    void refusedMessageIsRetriedInOrderWhileItsOtherTargetIsUnresponsive() {
        configure(AT_LEAST_ONCE);
        StoredQueue full = declare("full", FULL);
        StoredQueue frozen = declare("frozen", Map.of());
        full.isRefusing = true;
        frozen.isStalled = true;
        expire(numbers(1), "full", "frozen");
        full.isRefusing = false;
        full.messages.clear();
        expire(List.of("1"), "full", "frozen");
        assertThat(bodies(full)).isEqualTo(numbers(2));
        assertThat(pending()).isEqualTo(2);
        source.inside(frozen::recover);
        elapse();
        assertThat(bodies(frozen)).isEqualTo(numbers(2));
        assertThat(pending()).isZero();
    }

    @Test
    void orderIsKeptForEachTargetWhicheverIsAway() {
        for (int seed = 0; seed < 2; seed++) {
            Random random = new Random(seed);
            Map<String, List<String>> expected = new TreeMap<>();
            List<StoredQueue> queues = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                queues.add(declare("q" + seed + i, Map.of()));
            }
            for (String round : numbers(15)) {
                queues.forEach(queue -> queue.hasLeader = random.nextInt(3) == 0);
                String[] keys = random.ints(2, 0, queues.size())
                        .mapToObj(i -> queues.get(i).name().value())
                        .distinct()
                        .toArray(String[]::new);
                List<String> bodies = numbers(random.nextInt(300)).stream()
                        .map(number -> round + "." + number)
                        .toList();
                expire(bodies, keys[0], keys);
                for (String key : keys) {
                    expected.computeIfAbsent(key, any -> new ArrayList<>()).addAll(bodies);
                }
            }
            queues.forEach(queue -> queue.hasLeader = true);
            elapse();
            queues.forEach(queue -> assertThat(bodies(queue))
                    .isEqualTo(expected.get(queue.name().value())));
            assertThat(pending()).isZero();
        }
    }

    @Test
    void targetsThatLackTheSameMessagesShareTheReads() {
        List<String> keys = numbers(20);
        List<StoredQueue> queues =
                keys.stream().map(key -> declare(key, Map.of())).toList();
        queues.forEach(queue -> queue.hasLeader = false);
        expire(numbers(1_000), "0", keys.toArray(String[]::new));
        queues.forEach(queue -> queue.hasLeader = true);
        elapse();
        queues.forEach(queue -> assertThat(bodies(queue)).isEqualTo(numbers(1_000)));
        assertThat(source.reads).as("four reads per pass over the backlog").isLessThan(30);
    }

    @Test
    void redeclaredTargetGetsWhatAnotherTargetTakesFirst() {
        configure(AT_LEAST_ONCE);
        StoredQueue other = declare("other", Map.of());
        StoredQueue deleted = declare("target", Map.of());
        other.hasLeader = false;
        deleted.hasLeader = false;
        expire(numbers(BURST), "other", "target");
        deleted.isDeleted = true;
        StoredQueue redeclared = declare("target", Map.of());
        other.hasLeader = true;
        elapse();
        assertThat(bodies(redeclared)).isEqualTo(numbers(BURST));
        assertThat(bodies(other).stream().distinct()).isEqualTo(numbers(BURST));
        assertThat(pending()).isZero();
    }

    @Test
    void repeatAfterAChangeOfTheRouteIsFlagged() {
        StoredQueue up = declare("up", Map.of());
        StoredQueue down = declare("down", Map.of());
        down.hasLeader = false;
        expire(numbers(3), "up", "down");
        assertThat(up.redelivered).isEmpty();
        configure(Map.of("dead-letter-routing-key", "up"));
        elapse();
        assertThat(up.messages).hasSize(6);
        assertThat(up.redelivered).isEqualTo(up.messages.subList(3, 6));
    }

    @Test
    void firstCopyThatHadToWaitIsNotFlagged() {
        declare("up", Map.of());
        StoredQueue down = declare("down", Map.of());
        down.hasLeader = false;
        expire(numbers(3), "up", "down");
        down.hasLeader = true;
        elapse();
        assertThat(down.messages).hasSize(3);
        assertThat(down.redelivered).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repeatAfterAMoveHasGivenItBackIsFlagged(boolean wasConfirmed) {
        StoredQueue target = declare("target", Map.of());
        StoredQueue down = declare("down", Map.of());
        down.hasLeader = false;
        target.isStalled = !wasConfirmed;
        expire(numbers(1), "target", "down");
        target.hasLeader = false;
        target.isStalled = false;
        elapse();
        MessageId id = source.state.live().first().id();
        source.inside(() -> assertThat(source.leader.take(id)).isTrue());
        target.hasLeader = true;
        down.hasLeader = true;
        elapse();
        source.inside(() -> source.leader.giveBack(id));
        elapse();
        assertThat(target.messages).hasSize(2);
        assertThat(target.redelivered).containsExactly(target.messages.get(1));
        assertThat(down.messages).hasSize(1);
    }

    @Test
    void rejectedRepeatIsFlaggedButRequeuedMessageIsNot() {
        StoredQueue target = declare("q", Map.of());
        source.inside(() -> {
            source.leader.publish(LeaderFixture.message("resent"), null, 0, true);
            source.leader.publish(LeaderFixture.message("requeued"), null, 0, false);
        });
        LeaderFixture.Client client = source.consume(2);
        source.inside(() -> {
            client.subscription.settle(1, 1, Settlement.REJECT);
            client.subscription.close();
        });
        configure(Map.of("max-length", 0));
        elapse();
        assertThat(bodies(target)).containsExactly("resent", "requeued");
        assertThat(target.redelivered).containsExactly(target.messages.get(0));
    }

    @Test
    void possibleRepeatKeepsItsFlagWhenItOverflows() {
        configure(Map.of("max-length", 0));
        StoredQueue target = declare("q", Map.of());
        source.inside(() -> {
            source.leader.publish(LeaderFixture.message("new"), null, 0, false);
            source.leader.publish(LeaderFixture.message("resent"), null, 0, true);
        });
        elapse();
        assertThat(bodies(target)).containsExactly("new", "resent");
        assertThat(target.redelivered).containsExactly(target.messages.get(1));
    }
}

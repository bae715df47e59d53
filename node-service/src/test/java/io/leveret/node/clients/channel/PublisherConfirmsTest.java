package io.leveret.node.clients.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.clients.PublishWindow;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PublisherConfirmsTest {
    private final MessagePool pool = new MessagePool(HeapBudget.MESSAGES::bytes);
    private final PublishWindow window = new PublishWindow(pool, () -> false, new ManualExecutor());
    private final PublisherConfirms confirms = new PublisherConfirms(window);

    @Test
    void consecutiveAnswersBecomeOneConfirm() {
        confirms.select();
        publish(3, 1);
        answer(1, 2, 3);
        assertThat(collect()).containsExactly("ack 3 multiple");
        assertThat(window.messageCount()).isZero();
    }

    @Test
    void aFailedMoveToStalledIsRetried() {
        MessagePool.Share others = pool.share(MessagePool.Use.STALLED);
        others.forceAcquire(HeapBudget.MESSAGES.bytes());
        confirms.onRouted(confirms.open(window.add(100_000)), 1);
        assertThat(confirms.moveToStalled()).isFalse();

        others.close();

        assertThat(confirms.moveToStalled()).isTrue();
        assertThat(pool.bytes(MessagePool.Use.STALLED)).isEqualTo(100_000);
    }

    @Test
    void aClosedConnectionIsAccountedForExactly() {
        confirms.onRouted(confirms.open(window.add(1_000)), 1);
        confirms.abandon();

        window.close();

        assertThat(pool.bytes()).isEqualTo(1_000);
        answer(1);
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void aConfirmWaitsForEveryQueue() {
        confirms.select();
        publish(1, 2);
        answer(1);
        assertThat(collect()).isEmpty();
        answer(1);
        assertThat(collect()).containsExactly("ack 1");
    }

    @Test
    void oneNackNacksThePublish() {
        confirms.select();
        publish(3, 2);
        confirms.onResult(2, false);
        answer(1, 1, 2, 3, 3);
        assertThat(collect()).containsExactly("ack 1", "nack 2", "ack 3");
    }

    @Test
    void aSlowQueueDoesNotDelayConfirmsOfOthers() {
        confirms.select();
        publish(4, 1);
        answer(2, 4);
        assertThat(collect()).containsExactly("ack 2", "ack 4");
        answer(3);
        assertThat(collect()).containsExactly("ack 3");
        answer(1);
        assertThat(collect()).containsExactly("ack 1");
        assertThat(collect()).isEmpty();
    }

    @Test
    void answersMayArriveDuringRouting() {
        confirms.select();
        long number = confirms.open(window.add(10));
        confirms.onResult(number, true);
        assertThat(collect()).isEmpty();
        confirms.onRouted(number, 2);
        assertThat(collect()).isEmpty();
        confirms.onResult(number, true);
        assertThat(collect()).containsExactly("ack 1");
    }

    @Test
    void anUnroutableMessageIsConfirmedAtOnce() {
        confirms.select();
        publish(1, 0);
        assertThat(collect()).containsExactly("ack 1");
    }

    @Test
    void deliveryTagsStartAtConfirmSelect() {
        publish(5, 1);
        confirms.select();
        publish(1, 1);
        confirms.select();
        answer(1, 2, 3, 4, 5, 6);
        assertThat(collect()).containsExactly("ack 1");
    }

    @Test
    void anUnexpectedAnswerIsABrokenInvariant() {
        publish(1, 1);
        answer(1);
        assertThatThrownBy(() -> answer(1)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void theWindowFillsAndEmpties() {
        publish(PublishWindow.MAX_MESSAGES - 1, 1);
        assertThat(window.isFull()).isFalse();
        publish(1, 1);
        assertThat(window.isFull()).isTrue();
        for (int i = 1; i <= PublishWindow.MAX_MESSAGES / 2; i++) {
            answer(i);
        }
        assertThat(window.isHalfEmpty()).isTrue();
        confirms.abandon();
        assertThat(window.messageCount()).isZero();
        confirms.open(window.add((int) PublishWindow.MAX_BYTES));
        assertThat(window.isFull()).isTrue();
    }

    /**
     * Compares with a naive model: every publish gets exactly one confirm, after its last answer, with the right
     * verdict.
     */
    @Test
    void everyPublishGetsOneConfirm() {
        long seed = Long.getLong("confirms.seed", 11L);
        System.out.println("confirms.seed=" + seed);
        Random random = new Random(seed);
        confirms.select();
        Map<Long, Integer> left = new HashMap<>();
        Map<Long, Boolean> verdicts = new HashMap<>();
        TreeSet<Long> outstanding = new TreeSet<>();
        long published = 0;
        for (int step = 0; step < 50_000; step++) {
            if (random.nextInt(3) == 0 && outstanding.size() < 500) {
                int queues = random.nextInt(4);
                long number = confirms.open(window.add(1));
                confirms.onRouted(number, queues);
                published++;
                left.put(number, queues);
                verdicts.put(number, true);
                outstanding.add(number);
            } else if (!left.isEmpty()) {
                List<Long> open = new ArrayList<>(outstanding);
                long number = open.get(Math.min(open.size() - 1, random.nextInt(20)));
                if (left.get(number) > 0) {
                    boolean isConfirmed = random.nextInt(10) != 0;
                    confirms.onResult(number, isConfirmed);
                    left.merge(number, -1, Integer::sum);
                    verdicts.merge(number, isConfirmed, Boolean::logicalAnd);
                }
            }
            if (random.nextInt(10) == 0) {
                confirms.flush((tag, isMultiple, isConfirmed) -> {
                    List<Long> covered = isMultiple ? new ArrayList<>(outstanding.headSet(tag, true)) : List.of(tag);
                    assertThat(covered).isNotEmpty();
                    for (long each : covered) {
                        assertThat(outstanding.remove(each)).isTrue();
                        assertThat(left.remove(each)).isZero();
                        assertThat(verdicts.remove(each)).isEqualTo(isConfirmed);
                    }
                });
                assertThat(left.values()).doesNotContain(0);
            }
        }
        assertThat(published).isGreaterThan(5_000);
    }

    private void publish(int count, int queues) {
        for (int i = 0; i < count; i++) {
            confirms.onRouted(confirms.open(window.add(1)), queues);
        }
    }

    private void answer(long... numbers) {
        for (long number : numbers) {
            confirms.onResult(number, true);
        }
    }

    private List<String> collect() {
        List<String> found = new ArrayList<>();
        confirms.flush((tag, isMultiple, isConfirmed) ->
                found.add((isConfirmed ? "ack " : "nack ") + tag + (isMultiple ? " multiple" : "")));
        return found;
    }
}

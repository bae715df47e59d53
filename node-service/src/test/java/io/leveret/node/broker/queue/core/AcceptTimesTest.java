package io.leveret.node.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueSettings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcceptTimesTest {
    private final LeaderFixture queue = new LeaderFixture(QueueSettings.NONE, Long.MAX_VALUE, 1);
    private final long start = queue.loop.currentTimeMillis();

    private Long oldest() {
        List<Long> result = new ArrayList<>();
        queue.inside(() -> result.add(queue.leader.statistics().oldestMessageMillis()));
        return result.get(0);
    }

    private void removeOldest() {
        queue.inside(() ->
                queue.leader.settle(IdRangeSet.of(queue.state.live().first().id()), MessageOutcome.ACKED));
    }

    @Test
    void theOldestMessageHasItsTimeOrNoneAlsoUnderTheNextLeader() {
        queue.leader.setRecordingAge(true);
        queue.publish("a");
        queue.loop.advanceMillis(999);
        queue.publish("b");
        queue.loop.advanceMillis(5000);
        queue.publish("c");
        queue.failOver(QueueSettings.NONE);
        queue.publish("by a leader that records no times");

        List<Long> times = new ArrayList<>();
        while (queue.state.live().count() > 0) {
            times.add(oldest());
            removeOldest();
        }

        assertThat(times).containsExactly(null, start, start, start + 5999, null);
        assertThat(oldest()).isNull();
    }

    @Test
    void aPersistentMessageDoesNotDependOnTheSampleOfATransientOne() {
        AcceptTimeSampler sampler = new AcceptTimeSampler(queue.loop, queue.state.live());
        sampler.setEnabled(true);
        Message persistent = LeaderFixture.message("a");
        Message notPersistent = new Message("", "q", new byte[2], new byte[1], false);

        assertThat(List.of(notPersistent, notPersistent, persistent, persistent, notPersistent))
                .map(message -> sampler.sample(message) != null)
                .containsExactly(true, false, true, false, false);
    }

    @Test
    void aMergedMessageDoesNotTakeTheTimeOfAnEarlierOne() {
        AcceptTimes times = new AcceptTimes();
        times.add(new MessageId(1, 1), new AcceptTime(1000, MessageId.ZERO));
        times.add(new MessageId(1, 5), new AcceptTime(9000, new MessageId(1, 1)));
        times.invalidate(new MessageId(1, 3));
        times.invalidate(new MessageId(1, 4));

        assertThat(List.of(2, 3, 4, 5))
                .map(index -> times.get(new MessageId(1, index)))
                .containsExactly(1000L, null, null, 9000L);
        assertThat(times.size()).isEqualTo(3);
    }

    @Test
    void aBacklogOfADayTakesBoundedMemoryAndIsAtMostATenthOff() {
        AcceptTimes times = new AcceptTimes();
        MessageId first = new MessageId(1, 1);
        int seconds = 86_400;
        for (int second = 1; second <= seconds; second++) {
            times.add(new MessageId(1, second), new AcceptTime(1000L * second, first));
        }

        assertThat(times.size()).isEqualTo(AcceptTimes.MAX_SAMPLES);
        assertThat(times.get(first)).isEqualTo(1000);
        for (int second = 1; second <= seconds; second++) {
            assertThat(1000L * second - times.get(new MessageId(1, second))).isBetween(0L, 100L * (seconds - second));
        }

        times.add(new MessageId(1, seconds + 1), new AcceptTime(0, new MessageId(1, seconds)));
        assertThat(times.size()).isEqualTo(2);
    }
}

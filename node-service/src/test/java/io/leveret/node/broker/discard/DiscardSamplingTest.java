package io.leveret.node.broker.discard;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.diagnosis.RecentDiscards;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiscardSamplingTest {
    private static DiscardView sample(long time, MessageOutcome reason) {
        return DiscardSamples.sample(time, reason, null, null, null);
    }

    @Test
    void floodDoesNotDisplaceOtherReasons() {
        DiscardSamples samples = new DiscardSamples(10_000);
        samples.add("q", sample(0, MessageOutcome.REJECTED));
        for (int time = 1; time <= 100; time++) {
            samples.add("q", sample(time, MessageOutcome.EXPIRED));
        }
        assertThat(samples.get("q"))
                .map(DiscardView::timeMillis)
                .containsExactly(100L, 99L, 98L, 97L, 96L, 95L, 94L, 93L, 92L, 91L, 0L);
    }

    @Test
    void evictsTheLeastRecentOwnerWhenFull() {
        DiscardSamples samples = new DiscardSamples(1_300);
        List.of("a", "b", "a", "c").forEach(owner -> samples.add(owner, sample(1, MessageOutcome.EXPIRED)));
        assertThat(List.of("a", "b", "c"))
                .map(owner -> samples.get(owner).size())
                .containsExactly(2, 0, 1);
    }

    @Test
    void limitsSamplesPerSecond() {
        DiscardMeter meter = new DiscardMeter(MessageOutcome.EXPIRED);
        int sampled = 0;
        for (int now = 0; now < 3_000; now++) {
            sampled += meter.mark(now, 60_000) ? 1 : 0;
        }
        assertThat(sampled).isEqualTo(30);
    }

    @Test
    void runEndsAfterAQuietPeriod() {
        DiscardMeter meter = new DiscardMeter(MessageOutcome.MAXLEN);
        for (int now = 0; now < 5_000; now += 100) {
            meter.mark(now, 1_000);
        }
        assertThat(meter.recent(5_000, 1_000))
                .isEqualTo(new RecentDiscards(MessageOutcome.MAXLEN, 50, 5_000, 4_900, 100, null, null));
        meter.mark(6_000, 1_000);
        assertThat(meter.recent(9_000, 1_000))
                .isEqualTo(new RecentDiscards(MessageOutcome.MAXLEN, 51, 9_000, 0, 3_000, null, null));
        assertThat(meter.recent(3_607_000, 1_000)).isNull();
        meter.mark(3_607_000, 1_000);
        assertThat(meter.recent(3_607_000, 1_000))
                .isEqualTo(new RecentDiscards(MessageOutcome.MAXLEN, 1, 0, 0, 0, null, null));
    }
}

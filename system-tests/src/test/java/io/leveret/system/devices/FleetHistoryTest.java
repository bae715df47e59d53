package io.leveret.system.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.devices.FleetHistory.Guarantee;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FleetHistoryTest {
    private static final Report READING_1 = Report.parse("d READING 1");
    private static final Report READING_2 = Report.parse("d READING 2");
    private static final Report ONLINE_1 = Report.parse("d ONLINE 1");
    private static final Report OFFLINE_1 = Report.parse("d OFFLINE 1");
    private static final Report ONLINE_2 = Report.parse("d ONLINE 2");

    private final FleetHistory history = new FleetHistory();

    private void acknowledge(Report... reports) {
        Stream.of(reports).forEach(report -> history.onAcknowledged(history.beginPublish(report, 1)));
    }

    private void deliver(Guarantee subscriber, Report... reports) {
        history.addSubscriber(subscriber.name(), subscriber);
        Stream.of(reports).forEach(report -> history.onDelivered(subscriber.name(), report));
    }

    @Test
    void acceptsRedeliveriesAndUnacknowledgedMessages() {
        acknowledge(ONLINE_1, READING_1, ONLINE_2);
        deliver(Guarantee.EXACT, ONLINE_1, READING_1, READING_2, OFFLINE_1, ONLINE_2);
        deliver(Guarantee.ORDERED, ONLINE_1, READING_1, OFFLINE_1, ONLINE_2, OFFLINE_1, ONLINE_2);
        deliver(Guarantee.UNORDERED, ONLINE_2, OFFLINE_1, READING_1, ONLINE_1);
        history.onRetainedRead(history.finalRetained(), Map.of("d/status", ONLINE_2, "d/reading", READING_2));
        assertThat(history.violations()).isEmpty();
    }

    @Test
    void detectsLostMessagePerSubscriber() {
        acknowledge(READING_1, READING_2);
        deliver(Guarantee.ORDERED, READING_1, READING_2);
        deliver(Guarantee.UNORDERED, READING_2);
        assertThat(history.violations()).containsExactly("lost: UNORDERED lacks 1, such as [d READING 1]");
    }

    @Test
    void detectsLostWill() {
        history.onGone(OFFLINE_1);
        deliver(Guarantee.ORDERED, ONLINE_1);
        assertThat(history.violations()).containsExactly("lost: ORDERED lacks 1, such as [d OFFLINE 1]");
    }

    @Test
    void detectsDuplicateWill() {
        deliver(Guarantee.EXACT, OFFLINE_1, OFFLINE_1);
        assertThat(history.violations()).containsExactly("duplicate will: d OFFLINE 1");
    }

    @Test
    void detectsReorderedMessage() {
        acknowledge(READING_1, READING_2);
        deliver(Guarantee.ORDERED, READING_2, READING_1);
        assertThat(history.violations()).containsExactly("reordered: ORDERED got d READING 1 after d READING 2");
    }

    @Test
    void detectsLateWill() {
        deliver(Guarantee.ORDERED, ONLINE_2, ONLINE_1, OFFLINE_1);
        assertThat(history.violations()).containsExactly("late will: ORDERED got d OFFLINE 1 after d ONLINE 2");
    }

    @Test
    void detectsWillAfterDisconnect() {
        history.onDisconnected(OFFLINE_1);
        deliver(Guarantee.EXACT, OFFLINE_1);
        assertThat(history.violations()).containsExactly("will after DISCONNECT: d OFFLINE 1");
    }

    @Test
    void detectsStaleAndMissingRetainedValue() {
        acknowledge(READING_1, READING_2);
        history.onRetainedRead(history.minRetained(), Map.of("d/reading", READING_1));
        history.onRetainedRead(history.minRetained(), Map.of());
        assertThat(history.violations())
                .containsExactly(
                        "stale retained value: d READING 1 instead of d READING 2",
                        "stale retained value: null instead of d READING 2");
    }

    @Test
    void detectsWillThatOverwritesNewerStatus() {
        acknowledge(ONLINE_2);
        history.onRetainedRead(history.minRetained(), Map.of("d/status", OFFLINE_1));
        assertThat(history.violations()).containsExactly("stale retained value: d OFFLINE 1 instead of d ONLINE 2");
    }

    @Test
    void detectsWillThatIsNotRetained() {
        acknowledge(ONLINE_1);
        history.onGone(OFFLINE_1);
        history.onRetainedRead(history.finalRetained(), Map.of("d/status", ONLINE_1));
        assertThat(history.violations()).containsExactly("stale retained value: d ONLINE 1 instead of d OFFLINE 1");
    }

    @Test
    void detectsAckOnlyForPublishSentAfterTakeover() {
        history.onConnected("d", 1, false);
        FleetHistory.Publish inFlight = history.beginPublish(READING_1, 1);
        history.onConnected("d", 2, false);
        history.onAcknowledged(inFlight);
        history.onAcknowledged(history.beginPublish(READING_2, 1));
        assertThat(history.violations())
                .containsExactly("two owners: a superseded connection got a PUBACK for d READING 2");
    }

    @Test
    void detectsLostSession() {
        history.onConnected("d", 1, false);
        history.onSessionStored("d");
        history.onConnected("d", 2, true);
        history.onConnected("d", 3, false);
        assertThat(history.violations()).containsExactly("lost session: d at connection 3");
    }
}

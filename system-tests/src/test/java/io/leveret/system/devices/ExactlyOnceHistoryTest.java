package io.leveret.system.devices;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExactlyOnceHistoryTest {
    private static final Report FIRST = Report.parse("m READING 1");
    private static final Report SECOND = Report.parse("m READING 2");
    private static final List<Outage> OUTAGES = List.of(new Outage(1, 100, 200));
    private static final String DUPLICATE = "QoS 2 duplicate: 1 at s, such as [m READING 1]";

    private final ExactlyOnceHistory history = new ExactlyOnceHistory();

    @BeforeEach
    void acknowledge() {
        history.addSubscriber("s");
        history.onAcknowledged(FIRST);
        history.onAcknowledged(SECOND);
    }

    private List<String> deliver(Report... reports) {
        Stream.of(reports).forEach(report -> history.onDelivered("s", report));
        return history.violations(OUTAGES);
    }

    @Test
    void detectsLoss() {
        assertThat(deliver(SECOND)).containsExactly("QoS 2 lost: 1 at s, such as [m READING 1]");
    }

    @Test
    void detectsReordering() {
        assertThat(deliver(SECOND, FIRST)).containsExactly("QoS 2 reordered: 1 at s, such as [m READING 1]");
    }

    @Test
    void detectsDuplicateOutsideOutageOfItsNode() {
        history.onResent(FIRST, 1, 0, 99);
        history.onResent(FIRST, 2, 99, 201);
        history.onResent(FIRST, 1, 201, 300);
        assertThat(deliver(FIRST, FIRST, SECOND)).containsExactly(DUPLICATE);
    }

    @Test
    void countsOneDuplicatePerExposedAttempt() {
        history.onResent(FIRST, 1, 90, 110);
        assertThat(deliver(FIRST, SECOND, FIRST)).isEmpty();
        assertThat(history.summary(OUTAGES))
                .endsWith("1 of them after an outage of their node, of which 1 arrived twice");
        assertThat(deliver(FIRST)).containsExactly(DUPLICATE);
    }
}

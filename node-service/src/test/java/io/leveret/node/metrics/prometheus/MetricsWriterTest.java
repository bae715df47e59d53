package io.leveret.node.metrics.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.LoggedLines;
import io.prometheus.metrics.model.snapshots.Labels;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetricsWriterTest {
    @Test
    void anObjectWithoutAValueLosesOnlyItsOwnSeries() {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        MetricsWriter out = new MetricsWriter(MetricSelection.PER_OBJECT, text);

        try (LoggedLines log = new LoggedLines()) {
            out.general()
                    .perObject(List.of("1", "none", "-1"), each -> Labels.of("queue", each))
                    .counter("taken_total", "A counter cannot be negative", Double::parseDouble)
                    .gauge("length", "The length of the name", String::length);
            assertThat(log.has("cannot compute the metric taken_total for {queue=\"none\"}"))
                    .isTrue();
        }

        assertThat(text.toString(StandardCharsets.UTF_8).lines().filter(each -> !each.startsWith("#")))
                .hasSize(4)
                .contains("taken_total{queue=\"1\"} 1.0", "length{queue=\"none\"} 4.0");
        assertThat(out.failures()).isEqualTo(2);
    }
}

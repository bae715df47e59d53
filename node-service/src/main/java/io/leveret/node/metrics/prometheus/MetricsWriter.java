package io.leveret.node.metrics.prometheus;

import io.leveret.node.runtime.FaultIsolation;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the metrics of a {@link MetricSelection} in the Prometheus text format. Not thread-safe. Holds only one
 * metric's series in memory, because each metric is written before the next is built.
 */
final class MetricsWriter {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsWriter.class);
    private static final PrometheusTextFormatWriter FORMAT = PrometheusTextFormatWriter.create();

    private final MetricSelection selection;
    private final OutputStream out;
    private int failures;

    MetricsWriter(MetricSelection selection, OutputStream out) {
        this.selection = selection;
        this.out = out;
    }

    /** Returns a section for metrics that every scrape includes, and that are not renamed in a detailed scrape. */
    Section always() {
        return new Section(true, false);
    }

    /** Returns a section for metrics that belong to no family. {@code /metrics/detailed} omits them. */
    Section general() {
        return new Section(!selection.isDetailed(), false);
    }

    /** Returns a section that is included if any of the given families is selected. */
    Section family(MetricFamily... families) {
        return new Section(selection.hasAny(families), selection.isDetailed());
    }

    /** Returns a section for metrics that are the same on all nodes. Only {@code /metrics/detailed} includes them. */
    Section clusterWide(MetricFamily family) {
        return new Section(selection.isDetailed() && selection.hasAny(family), false);
    }

    /** The number of series omitted so far because computing them failed. */
    int failures() {
        return failures;
    }

    /** Builds one series. A failure is counted, and does not prevent the others from being written. */
    private void tryBuildSeries(String metric, Object subject, Runnable series) {
        Throwable failure = FaultIsolation.runCatching(series);
        // Log only the first failure, because one bug may affect every object in every scrape.
        if (failure != null && ++failures == 1) {
            LOG.error("cannot compute the metric {} for {}, so the scrape omits it", metric, subject, failure);
        }
    }

    /** @throws UncheckedIOException if the client has disconnected */
    void write(MetricSnapshots metrics) {
        try {
            FORMAT.write(out, metrics);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A group of metrics that are selected together. An unselected section writes nothing. */
    final class Section {
        private final boolean isSelected;
        private final boolean usesDetailedNames;

        private Section(boolean isSelected, boolean usesDetailedNames) {
            this.isSelected = isSelected;
            this.usesDetailedNames = usesDetailedNames;
        }

        /** Returns a writer for metrics with one series per object. An aggregated scrape merges the series. */
        <T> Rows<T> perObject(Collection<T> objects, Function<T, Labels> labels) {
            boolean isAggregated = selection.form() == MetricSelection.Form.SUMS;
            return new Rows<>(
                    this,
                    isSelected ? objects : List.of(),
                    isAggregated ? object -> Labels.EMPTY : labels,
                    isAggregated);
        }

        /** Returns a writer for metrics that keep their labels even in an aggregated scrape. */
        <T> Rows<T> labelled(Collection<T> rows, Function<T, Labels> labels) {
            return new Rows<>(this, isSelected ? rows : List.of(), labels, false);
        }

        Section gauge(String name, String help, double value) {
            return gauge(name, help, Map.of(Labels.EMPTY, value));
        }

        Section flag(String name, String help, boolean isSet) {
            return gauge(name, help, isSet ? 1 : 0);
        }

        Section counter(String name, String help, double value) {
            return counter(name, help, Map.of(Labels.EMPTY, value));
        }

        /** Writes an untyped metric, for compatibility with those that RabbitMQ exports without a type. */
        Section untyped(String name, String help, Labels labels, boolean isSet) {
            return emit(UnknownSnapshot.builder()
                    .name(exportedName(name))
                    .help(help)
                    .dataPoint(new UnknownSnapshot.UnknownDataPointSnapshot(isSet ? 1 : 0, labels, null))
                    .build());
        }

        private Section gauge(String name, String help, Map<Labels, Double> series) {
            GaugeSnapshot.Builder metric =
                    GaugeSnapshot.builder().name(exportedName(name)).help(help);
            series.forEach(
                    (labels, value) -> metric.dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(value, labels, null)));
            return emit(metric.build());
        }

        private Section counter(String name, String help, Map<Labels, Double> series) {
            // Strip the "_total" suffix, because Prometheus's text writer appends it again.
            CounterSnapshot.Builder metric = CounterSnapshot.builder()
                    .name(exportedName(name).replaceFirst("_total$", ""))
                    .help(help);
            series.forEach((labels, value) -> tryBuildSeries(
                    name,
                    labels,
                    () -> metric.dataPoint(new CounterSnapshot.CounterDataPointSnapshot(value, labels, null, 0))));
            return emit(metric.build());
        }

        private String exportedName(String name) {
            return usesDetailedNames ? name.replaceFirst("_", "_detailed_") : name;
        }

        private Section emit(MetricSnapshot metric) {
            if (isSelected) {
                write(MetricSnapshots.of(metric));
            }
            return this;
        }
    }

    /** Writes metrics with one series per row. Rows whose value is NaN are omitted. */
    final class Rows<T> {
        private final Section section;
        private final List<T> rows = new ArrayList<>();
        private final List<Labels> labels = new ArrayList<>();
        private final boolean isAggregated;

        private Rows(Section section, Collection<T> rows, Function<T, Labels> labels, boolean isAggregated) {
            this.section = section;
            this.isAggregated = isAggregated;
            for (T row : rows) {
                tryBuildSeries("with labels", "an object", () -> {
                    this.labels.add(labels.apply(row));
                    this.rows.add(row);
                });
            }
        }

        Rows<T> gauge(String name, String help, ToDoubleFunction<T> value) {
            return gauge(name, help, value, Double::sum);
        }

        /** @param combiner combines two values, for metrics whose sum would be meaningless */
        Rows<T> gauge(String name, String help, ToDoubleFunction<T> value, BinaryOperator<Double> combiner) {
            section.gauge(name, help, series(name, value, combiner));
            return this;
        }

        Rows<T> counter(String name, String help, ToDoubleFunction<T> value) {
            section.counter(name, help, series(name, value, Double::sum));
            return this;
        }

        /** @param total the sum including removed objects, because Prometheus treats a decreasing counter as a reset */
        Rows<T> counter(String name, String help, ToDoubleFunction<T> value, double total) {
            section.counter(name, help, isAggregated ? Map.of(Labels.EMPTY, total) : series(name, value, Double::sum));
            return this;
        }

        private Map<Labels, Double> series(String name, ToDoubleFunction<T> value, BinaryOperator<Double> combiner) {
            Map<Labels, Double> series = new HashMap<>();
            for (int i = 0; i < rows.size(); i++) {
                T row = rows.get(i);
                Labels rowLabels = labels.get(i);
                tryBuildSeries(name, rowLabels, () -> {
                    double sample = value.applyAsDouble(row);
                    if (!Double.isNaN(sample)) {
                        series.merge(rowLabels, sample, combiner);
                    }
                });
            }
            return isAggregated && series.isEmpty() ? Map.of(Labels.EMPTY, 0.0) : series;
        }
    }
}

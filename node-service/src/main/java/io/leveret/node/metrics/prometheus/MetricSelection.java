package io.leveret.node.metrics.prometheus;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics and the output form that a scrape request selects. An empty {@code vhosts} selects all vhosts. */
record MetricSelection(Form form, Set<MetricFamily> families, Set<String> vhosts) {
    static final MetricSelection SUMS = new MetricSelection(Form.SUMS, Set.of(MetricFamily.values()), Set.of());
    static final MetricSelection PER_OBJECT =
            new MetricSelection(Form.PER_OBJECT, Set.of(MetricFamily.values()), Set.of());

    enum Form {
        /** One aggregated series over all queues, channels or connections of the node. */
        SUMS,
        /** One series per queue, channel or connection. */
        PER_OBJECT,
        /** Per-object series under different names, so that Prometheus can store them alongside the aggregates. */
        DETAILED
    }

    /** @throws IllegalArgumentException when a family is unknown */
    static MetricSelection detailed(List<String> families, List<String> vhosts) {
        return new MetricSelection(
                Form.DETAILED,
                families.stream().map(MetricFamily::fromName).collect(Collectors.toSet()),
                Set.copyOf(vhosts));
    }

    boolean isDetailed() {
        return form == Form.DETAILED;
    }

    boolean hasAny(MetricFamily... candidates) {
        return Stream.of(candidates).anyMatch(families::contains);
    }

    boolean hasVhost(String vhost) {
        return vhosts.isEmpty() || vhosts.contains(vhost);
    }
}

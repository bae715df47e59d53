package io.leveret.node.metrics.prometheus;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a request asks for.
 *
 * @param vhosts empty: all
 */
record MetricSelection(Form form, Set<MetricFamily> families, Set<String> vhosts) {
    static final MetricSelection SUMS = new MetricSelection(Form.SUMS, Set.of(MetricFamily.values()), Set.of());
    static final MetricSelection PER_OBJECT =
            new MetricSelection(Form.PER_OBJECT, Set.of(MetricFamily.values()), Set.of());

    enum Form {
        /** One series for all queues, channels or connections of the node. */
        SUMS,
        /** A series for each of them. */
        PER_OBJECT,
        /** The same under other names, so that Prometheus can keep them beside the sums. */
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

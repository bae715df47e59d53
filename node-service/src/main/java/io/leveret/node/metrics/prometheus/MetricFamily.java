package io.leveret.node.metrics.prometheus;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The groups of metrics that {@code /metrics/detailed?family=} selects. All but the last four are RabbitMQ's. */
enum MetricFamily {
    CONNECTION_CHURN_METRICS,
    NODE_COARSE_METRICS,
    NODE_METRICS,
    NODE_PERSISTER_METRICS,
    AUTH_ATTEMPT_METRICS,
    QUEUE_COARSE_METRICS,
    QUEUE_CONSUMER_COUNT,
    QUEUE_METRICS,
    CONNECTION_COARSE_METRICS,
    CONNECTION_METRICS,
    CHANNEL_METRICS,
    CHANNEL_EXCHANGE_METRICS,
    CHANNEL_QUEUE_METRICS,
    CHANNEL_QUEUE_EXCHANGE_METRICS,
    VHOST_STATUS,
    EXCHANGE_NAMES,
    EXCHANGE_BINDINGS,
    // The next three families have no metrics. They are accepted so that existing scrape configurations work.
    RA_METRICS,
    CHANNEL_PROCESS_METRICS,
    AUTH_ATTEMPT_DETAILED_METRICS,

    MIRROR_METRICS,
    BRIDGE_METRICS,
    OUTCOME_METRICS,
    STANDBY_METRICS;

    /** @throws IllegalArgumentException when there is no family of this name */
    static MetricFamily fromName(String name) {
        return Stream.of(values())
                .filter(family -> family.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no family '" + name + "'; choose from " + List.of(values())));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

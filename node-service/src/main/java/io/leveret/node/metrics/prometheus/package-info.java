/**
 * The metrics of a node for Prometheus: see docs/operating/monitoring.md. For each request {@code BrokerMetrics} takes
 * a {@code Scrape}, and the classes that are named after a topic write its figures to an {@code MetricsWriter}.
 */
@NullMarked
package io.leveret.node.metrics.prometheus;

import org.jspecify.annotations.NullMarked;

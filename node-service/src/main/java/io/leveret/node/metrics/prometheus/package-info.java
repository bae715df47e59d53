/**
 * The Prometheus exporter: see docs/operating/monitoring.md. For each request, {@code BrokerMetrics} collects a
 * {@code Scrape}, and one class per topic writes its metrics to a {@code MetricsWriter}.
 */
@NullMarked
package io.leveret.node.metrics.prometheus;

import org.jspecify.annotations.NullMarked;

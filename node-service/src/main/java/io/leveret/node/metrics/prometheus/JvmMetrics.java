package io.leveret.node.metrics.prometheus;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmHeapPressureMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmInfoMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.logging.LogbackMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * JVM and logging metrics from Micrometer. They are initialised by the first scrape, so that they do not delay startup.
 * Garbage collections and log events are only counted from then on. Thread-safe.
 */
final class JvmMetrics implements AutoCloseable {
    private @Nullable PrometheusMeterRegistry registry;
    private List<Runnable> closeActions = List.of();

    synchronized MetricSnapshots scrape() {
        if (registry == null) {
            registry = bind();
        }
        return registry.getPrometheusRegistry().scrape();
    }

    private PrometheusMeterRegistry bind() {
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        // Exclude the metrics whose names fail the checks of Prometheus's promtool.
        meters.config()
                .meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time"))
                .meterFilter(MeterFilter.denyNameStartsWith("system"));
        JvmGcMetrics gcMetrics = new JvmGcMetrics();
        JvmHeapPressureMetrics heapMetrics = new JvmHeapPressureMetrics();
        LogbackMetrics logMetrics = new LogbackMetrics();
        closeActions = List.of(gcMetrics::close, heapMetrics::close, logMetrics::close, meters::close);
        List<MeterBinder> binders = List.of(
                gcMetrics,
                heapMetrics,
                logMetrics,
                new ClassLoaderMetrics(),
                new JvmInfoMetrics(),
                new JvmMemoryMetrics(),
                new JvmThreadMetrics(),
                new FileDescriptorMetrics(),
                new ProcessorMetrics(),
                new UptimeMetrics());
        binders.forEach(binder -> binder.bindTo(meters));
        return meters;
    }

    @Override
    public synchronized void close() {
        closeActions.forEach(Runnable::run);
    }
}

package io.leveret.node.metrics;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.NamedFeature;
import io.leveret.model.view.Window;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.vhost.QueueDirectory;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.runtime.NodeClock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Provides this node's statistics as API views. Thread-safe. */
public final class LocalStatistics {
    public static final List<NamedFeature> EXCHANGE_TYPES = List.of(
            new NamedFeature("direct", "AMQP direct exchange, as per the AMQP specification", true),
            new NamedFeature("fanout", "AMQP fanout exchange, as per the AMQP specification", true),
            new NamedFeature("headers", "AMQP headers exchange, as per the AMQP specification", true),
            new NamedFeature("topic", "AMQP topic exchange, as per the AMQP specification", true),
            new NamedFeature("x-consistent-hash", "Consistent Hashing Exchange", true),
            new NamedFeature("x-delayed-message", "Delayed Message Exchange.", true));

    private final NodeInfo nodeInfo;
    private final ConnectionRegistry connections;
    private final QueueDirectory queues;
    private final QueueChurn queueChurn;
    private final NodeClock clock;
    private final BooleanSupplier isPaused;
    private final Rates rates;
    private final QueueReportCache reportCache;
    private final QueueDiagnoses diagnoses;

    public LocalStatistics(
            NodeInfo nodeInfo,
            ConnectionRegistry connections,
            QueueDirectory queues,
            QueueChurn queueChurn,
            NodeClock clock,
            BooleanSupplier isPaused,
            Supplier<DefinitionsImage> definitions) {
        this.nodeInfo = nodeInfo;
        this.connections = connections;
        this.queues = queues;
        this.queueChurn = queueChurn;
        this.clock = clock;
        this.isPaused = isPaused;
        this.rates = new Rates(clock);
        this.reportCache = new QueueReportCache(clock);
        this.diagnoses = new QueueDiagnoses(definitions, clock);
    }

    /**
     * Builds a report with the requested sections.
     *
     * @param ledQueues the requested queues that this node leads
     * @param ownerIds connection ids to resolve; the report includes those that are open on this node
     * @param trafficQueue the queue whose per-channel traffic is requested, or null
     * @param windows the time window of historical samples for each group of metrics
     */
    public CompletionStage<NodeReport> report(
            Set<Part> sections,
            Collection<QueueName> ledQueues,
            Set<String> ownerIds,
            @Nullable QueueName trafficQueue,
            Map<Window.Figures, Window> windows) {
        return new NodeReportBuilder(
                        nodeInfo, connections, queues, queueChurn, clock, isPaused, rates.withWindows(windows))
                .build(sections, ledQueues, ownerIds, trafficQueue, diagnoses.diagnoserFor(ledQueues));
    }

    /** Clears all rates and historical samples. Totals are kept, because monitoring systems derive rates from them. */
    public void resetHistory() {
        rates.resetHistory();
    }

    public NodeInfo nodeInfo() {
        return nodeInfo;
    }

    public QueueDiagnoses diagnoses() {
        return diagnoses;
    }

    public QueueReportCache queueReportCache() {
        return reportCache;
    }

    /** Returns the metric history of one object. The vhost is only used for queues and exchanges. */
    public MetricHistory history(MetricHistoryView.Kind kind, String vhost, String name, Window window) {
        String objectId = switch (kind) {
            case QUEUE -> QueueReports.metricId(QueueName.of(vhost, name));
            case EXCHANGE -> ExchangeReports.metricId(ExchangeName.of(vhost, name));
            case CONNECTION, CHANNEL, NODE -> name;
        };
        return rates.history(kind, objectId, window);
    }

    public QueueChurn queueChurn() {
        return queueChurn;
    }

    /** The time since the broker started. */
    public Duration uptime() {
        return Duration.ofNanos(clock.nanoTime() - nodeInfo.startedNanos());
    }

    /** The fraction of recent samples, from 0 to 1, in which no message in the queue was waiting for a consumer. */
    public double consumerCapacity(QueueName name, QueueStatistics queue) {
        return new QueueReports(rates, clock).consumerCapacity(QueueReports.metricId(name), queue);
    }

    /** Returns the wall-clock time, against which ages are measured. */
    public long currentTimeMillis() {
        return clock.currentTimeMillis();
    }
}

package io.leveret.node.metrics;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.NamedFeature;
import io.leveret.model.view.Window;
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
import org.jspecify.annotations.Nullable;

/** The statistics of this node, in the form of the views. Any thread. */
public final class LocalStatistics {
    /** The exchange types, as the views list them. */
    public static final List<NamedFeature> EXCHANGE_TYPES = List.of(
            new NamedFeature("direct", "AMQP direct exchange, as per the AMQP specification", true),
            new NamedFeature("fanout", "AMQP fanout exchange, as per the AMQP specification", true),
            new NamedFeature("headers", "AMQP headers exchange, as per the AMQP specification", true),
            new NamedFeature("topic", "AMQP topic exchange, as per the AMQP specification", true),
            new NamedFeature("x-consistent-hash", "Consistent Hashing Exchange", true),
            new NamedFeature("x-delayed-message", "Delayed Message Exchange.", true));

    private final NodeInfo facts;
    private final ConnectionRegistry connections;
    private final QueueDirectory queues;
    private final QueueChurn queueChurn;
    private final NodeClock clock;
    private final BooleanSupplier isPaused;
    private final Rates rates;
    private final QueueReportCache recentQueues;

    public LocalStatistics(
            NodeInfo facts,
            ConnectionRegistry connections,
            QueueDirectory queues,
            QueueChurn queueChurn,
            NodeClock clock,
            BooleanSupplier isPaused) {
        this.facts = facts;
        this.connections = connections;
        this.queues = queues;
        this.queueChurn = queueChurn;
        this.clock = clock;
        this.isPaused = isPaused;
        this.rates = new Rates(clock);
        this.recentQueues = new QueueReportCache(clock);
    }

    /**
     * A report with the requested parts.
     *
     * @param led the queues that this node leads, of the requested ones
     * @param owners ids of connections; the report names those that are open here
     * @param single the queue whose traffic is wanted
     * @param windows the figures whose earlier values are wanted
     */
    public CompletionStage<NodeReport> report(
            Set<Part> parts,
            Collection<QueueName> led,
            Set<String> owners,
            @Nullable QueueName single,
            Map<Window.Figures, Window> windows) {
        return new NodeReportBuilder(facts, connections, queues, queueChurn, clock, isPaused, rates.with(windows))
                .with(parts, led, owners, single);
    }

    /** Forgets all rates and earlier values. Totals stay, because monitoring computes its own rates from them. */
    public void forgetPast() {
        rates.forgetPast();
    }

    /** The name, limits and alarms of this node. */
    public NodeInfo facts() {
        return facts;
    }

    /** The last reading of all queues. */
    public QueueReportCache recentQueues() {
        return recentQueues;
    }

    /**
     * The earlier values of one object.
     *
     * @param vhost counts only for a queue and an exchange
     */
    public MetricHistory past(MetricHistoryView.Kind kind, String vhost, String name, Window window) {
        String object = switch (kind) {
            case QUEUE -> QueueReports.id(QueueName.of(vhost, name));
            case EXCHANGE -> ExchangeReports.id(ExchangeName.of(vhost, name));
            case CONNECTION, CHANNEL, NODE -> name;
        };
        return rates.past(kind, object, window);
    }

    /** The counts of created and deleted queues. */
    public QueueChurn queueChurn() {
        return queueChurn;
    }

    /** The time since the broker started. */
    public Duration uptime() {
        return Duration.ofNanos(clock.nanoTime() - facts.startedNanos());
    }

    /** The part of the last readings in which no message of the queue waited for a consumer, from 0 to 1. */
    public double consumerCapacity(QueueName name, QueueStatistics queue) {
        return new QueueReports(rates).capacity(QueueReports.id(name), queue);
    }
}

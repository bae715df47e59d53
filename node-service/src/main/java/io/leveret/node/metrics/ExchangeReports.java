package io.leveret.node.metrics;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.MessageStats.Count;
import io.leveret.model.view.MessageStats.Counter;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.clients.PublishCounts;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Aggregates publish counts per exchange, over both open and closed channels. Thread-safe. */
final class ExchangeReports {
    private final ConnectionRegistry connections;
    private final Rates rates;

    ExchangeReports(ConnectionRegistry connections, Rates rates) {
        this.connections = connections;
        this.rates = rates;
    }

    List<ExchangeReport> reports(List<ChannelStatistics> channels) {
        Map<ExchangeName, PublishCounts> sums = new HashMap<>(connections.exchangeTotals());
        for (ChannelStatistics channel : channels) {
            VhostName vhost = new VhostName(channel.vhost());
            for (ChannelStatistics.Exchange exchange : channel.exchanges()) {
                sums.merge(
                        new ExchangeName(vhost, exchange.exchange()),
                        new PublishCounts(exchange.publishIn(), exchange.publishOut()),
                        PublishCounts::plus);
            }
        }
        rates.recordForChart(MetricHistory.EXCHANGES, MetricHistory.EXCHANGES, sums.size());
        return sums.entrySet().stream()
                .map(entry -> report(entry.getKey(), entry.getValue()))
                .toList();
    }

    private ExchangeReport report(ExchangeName exchange, PublishCounts published) {
        Map<Counter, Count> counts = new EnumMap<>(Counter.class);
        String id = metricId(exchange);
        rates.recordMessageCounter(counts, id, Counter.PUBLISH_IN, published.publishIn());
        rates.recordMessageCounter(counts, id, Counter.PUBLISH_OUT, published.publishOut());
        return new ExchangeReport(exchange.vhost().value(), exchange.value(), new MessageStats(counts));
    }

    static String metricId(ExchangeName exchange) {
        return "exchange " + exchange;
    }
}

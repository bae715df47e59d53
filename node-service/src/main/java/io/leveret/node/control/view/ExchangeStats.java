package io.leveret.node.control.view;

import io.leveret.model.ExchangeName;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConsumerView;
import io.leveret.model.view.ExchangeView;
import io.leveret.model.view.MessageStats;
import io.leveret.node.metrics.ExchangeReport;
import io.leveret.node.metrics.NodeReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Publish statistics per exchange, aggregated from the nodes' reports. */
public final class ExchangeStats {
    private final List<NodeReport> reports;
    private final Map<ExchangeName, MessageStats> byExchange = new HashMap<>();

    public ExchangeStats(List<NodeReport> reports) {
        this.reports = reports;
        for (NodeReport node : reports) {
            if (node.exchanges() != null) {
                for (ExchangeReport report : node.exchanges()) {
                    byExchange.merge(
                            ExchangeName.of(report.vhost(), report.name()),
                            report.stats(),
                            (a, b) -> Totals.sum(List.of(a, b)));
                }
            }
        }
    }

    /** Returns an exchange's statistics, or null if nothing was published to it. */
    public @Nullable MessageStats stats(ExchangeName exchange) {
        return byExchange.get(exchange);
    }

    /** Returns the publish statistics of each open channel that has published to the exchange. */
    public List<ExchangeView.Incoming> incoming(ExchangeName exchange) {
        List<ExchangeView.Incoming> list = new ArrayList<>();
        for (NodeReport node : reports) {
            if (node.channels() != null) {
                node.channels().forEach(channel -> add(list, exchange, channel));
            }
        }
        return list;
    }

    private static void add(List<ExchangeView.Incoming> list, ExchangeName exchange, ChannelView channel) {
        List<ChannelView.Publishing> publishes = channel.publishes();
        if (publishes == null || !channel.vhost().equals(exchange.vhost().value())) {
            return;
        }
        for (ChannelView.Publishing publishing : publishes) {
            if (publishing.exchange().name().equals(exchange.value())) {
                list.add(new ExchangeView.Incoming(
                        new ConsumerView.ChannelReference(
                                channel.name(),
                                channel.number(),
                                channel.node(),
                                channel.user(),
                                channel.connection().name(),
                                channel.connection().peerHost(),
                                channel.connection().peerPort()),
                        publishing.stats()));
            }
        }
    }
}

package io.leveret.node.amqp.server;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** Sums up, for each exchange, the publishes of channels that are closed. Any thread. */
final class ExchangeTotals {
    /** The publishes to further exchanges are forgotten when their channel closes. */
    private static final int EXCHANGES_MAX = 100_000;

    private final ConcurrentMap<ExchangeName, PublishCounts> totals = new ConcurrentHashMap<>();

    void add(VhostName vhost, List<ChannelStatistics.Exchange> counts) {
        for (ChannelStatistics.Exchange each : counts) {
            ExchangeName name = new ExchangeName(vhost, each.exchange());
            if (totals.size() < EXCHANGES_MAX || totals.containsKey(name)) {
                totals.merge(name, new PublishCounts(each.publishIn(), each.publishOut()), PublishCounts::plus);
            }
        }
    }

    Map<ExchangeName, PublishCounts> all() {
        return Map.copyOf(totals);
    }
}

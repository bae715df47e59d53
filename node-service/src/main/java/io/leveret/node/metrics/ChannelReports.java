package io.leveret.node.metrics;

import io.leveret.model.QueueName;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionReference;
import io.leveret.model.view.ConsumerView;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.MessageStats.Count;
import io.leveret.model.view.MessageStats.Counter;
import io.leveret.model.view.QueueTraffic;
import io.leveret.node.clients.ChannelStatistics;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Converts channel and consumer statistics to API views. Thread-safe. */
final class ChannelReports {
    private final String node;
    private final Rates rates;

    ChannelReports(String node, Rates rates) {
        this.node = node;
        this.rates = rates;
    }

    /** @param isDetailed whether to include the counts per exchange */
    ChannelView toView(ChannelStatistics channel, boolean isDetailed) {
        return new ChannelView(
                channel.name(),
                channel.number(),
                node,
                channel.vhost(),
                channel.user(),
                channel.user(),
                channel.state(),
                channel.isConfirm(),
                channel.isTransactional(),
                channel.prefetch(),
                channel.globalPrefetch(),
                channel.consumers().size(),
                channel.unacked(),
                channel.unconfirmed(),
                channel.uncommitted(),
                channel.uncommittedAcks(),
                new ConnectionReference(
                        channel.connectionName(), channel.peerHost(), channel.peerPort(), channel.clientName()),
                ViewValues.formatTime(channel.idleSinceMillis()),
                0,
                channelStats(channel),
                null,
                isDetailed ? publishes(channel) : null);
    }

    private List<ChannelView.Publishing> publishes(ChannelStatistics channel) {
        List<ChannelView.Publishing> publishes = new ArrayList<>();
        for (ChannelStatistics.Exchange exchange : channel.exchanges()) {
            Map<Counter, Count> counts = new EnumMap<>(Counter.class);
            rates.recordMessageCounter(
                    counts, channel.name() + " to " + exchange.exchange(), Counter.PUBLISH, exchange.publishIn());
            publishes.add(new ChannelView.Publishing(
                    new ChannelView.ExchangeReference(exchange.exchange(), channel.vhost()), new MessageStats(counts)));
        }
        return publishes;
    }

    private MessageStats channelStats(ChannelStatistics channel) {
        ChannelStatistics.Counters counters = channel.counters();
        Map<Counter, Count> counts = new EnumMap<>(Counter.class);
        String id = channel.name();
        rates.recordForChart(id, MetricHistory.UNACKED, channel.unacked());
        rates.recordForChart(id, "messages_unconfirmed", channel.unconfirmed());
        if (counters.published() > 0) {
            rates.recordMessageCounter(counts, id, Counter.PUBLISH, counters.published());
            rates.recordMessageCounter(counts, id, Counter.CONFIRM, counters.confirmed());
            rates.recordMessageCounter(counts, id, Counter.RETURN_UNROUTABLE, counters.returnedUnroutable());
            rates.recordMessageCounter(counts, id, Counter.DROP_UNROUTABLE, counters.droppedUnroutable());
        }
        long total = counters.delivered() + counters.deliveredNoAck() + counters.gets() + counters.getsNoAck();
        if (total + counters.emptyGets() > 0) {
            rates.recordMessageCounter(counts, id, Counter.ACK, counters.acked());
            rates.recordMessageCounter(counts, id, Counter.DELIVER, counters.delivered());
            rates.recordMessageCounter(counts, id, Counter.DELIVER_NO_ACK, counters.deliveredNoAck());
            rates.recordMessageCounter(counts, id, Counter.GET, counters.gets());
            rates.recordMessageCounter(counts, id, Counter.GET_NO_ACK, counters.getsNoAck());
            rates.recordMessageCounter(counts, id, Counter.GET_EMPTY, counters.emptyGets());
            rates.recordMessageCounter(counts, id, Counter.DELIVER_GET, total);
            rates.recordMessageCounter(counts, id, Counter.REDELIVER, counters.redelivered());
        }
        return new MessageStats(counts);
    }

    List<ConsumerReport> consumers(ChannelStatistics channel) {
        return channel.consumers().stream()
                .map(consumer -> new ConsumerReport(
                        consumer.consumerId(),
                        new ConsumerView(
                                consumer.consumerTag(),
                                new ConsumerView.QueueReference(
                                        consumer.queue().value(),
                                        consumer.queue().vhost().value()),
                                channelReference(channel),
                                !consumer.isNoAck(),
                                consumer.isExclusive(),
                                true,
                                "up",
                                consumer.prefetch(),
                                ViewValues.withoutNulls(consumer.arguments()),
                                consumer.timeoutMillis())))
                .toList();
    }

    private ConsumerView.ChannelReference channelReference(ChannelStatistics channel) {
        return new ConsumerView.ChannelReference(
                channel.name(),
                channel.number(),
                node,
                channel.user(),
                channel.connectionName(),
                channel.peerHost(),
                channel.peerPort(),
                channel.clientName());
    }

    /** Returns the given channels' traffic to and from a queue. Publishes are listed per channel and exchange. */
    QueueTraffic traffic(List<ChannelStatistics> channels, QueueName queue) {
        List<ChannelView.Publishing> incoming = new ArrayList<>();
        List<QueueTraffic.Deliveries> deliveries = new ArrayList<>();
        for (ChannelStatistics channel : channels) {
            if (channel.vhost().equals(queue.vhost().value())) {
                channel.queuePublishes().stream()
                        .filter(publishes -> publishes.queue().equals(queue.value()))
                        .forEach(publishes -> incoming.add(incoming(channel, publishes)));
                channel.deliveries().stream()
                        .filter(stats -> stats.queue().equals(queue.value()))
                        .forEach(stats -> deliveries.add(deliveries(channel, stats)));
            }
        }
        return new QueueTraffic(incoming, deliveries);
    }

    private ChannelView.Publishing incoming(ChannelStatistics channel, ChannelStatistics.QueuePublishes publishes) {
        Map<Counter, Count> counts = new EnumMap<>(Counter.class);
        String id = channel.name() + " by " + publishes.exchange() + " to " + publishes.queue();
        rates.recordMessageCounter(counts, id, Counter.PUBLISH, publishes.count());
        return new ChannelView.Publishing(
                new ChannelView.ExchangeReference(publishes.exchange(), channel.vhost()), new MessageStats(counts));
    }

    private QueueTraffic.Deliveries deliveries(ChannelStatistics channel, ChannelStatistics.Deliveries stats) {
        Map<Counter, Count> counts = new EnumMap<>(Counter.class);
        String id = channel.name() + " from " + stats.queue();
        long total = stats.delivered() + stats.deliveredNoAck() + stats.gets() + stats.getsNoAck();
        rates.recordMessageCounter(counts, id, Counter.ACK, stats.acked());
        rates.recordMessageCounter(counts, id, Counter.DELIVER, stats.delivered());
        rates.recordMessageCounter(counts, id, Counter.DELIVER_NO_ACK, stats.deliveredNoAck());
        rates.recordMessageCounter(counts, id, Counter.GET, stats.gets());
        rates.recordMessageCounter(counts, id, Counter.GET_NO_ACK, stats.getsNoAck());
        rates.recordMessageCounter(counts, id, Counter.GET_EMPTY, stats.emptyGets());
        rates.recordMessageCounter(counts, id, Counter.REDELIVER, stats.redelivered());
        rates.recordMessageCounter(counts, id, Counter.DELIVER_GET, total);
        return new QueueTraffic.Deliveries(channelReference(channel), new MessageStats(counts));
    }
}

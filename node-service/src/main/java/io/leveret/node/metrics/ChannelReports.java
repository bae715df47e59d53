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

/** The statistics of channels and of their consumers, in the form of the views. Any thread. */
final class ChannelReports {
    private final String node;
    private final Rates rates;

    ChannelReports(String node, Rates rates) {
        this.node = node;
        this.rates = rates;
    }

    /** @param isDetailed whether to include the counts per exchange */
    ChannelView view(ChannelStatistics channel, boolean isDetailed) {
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
                new ConnectionReference(channel.connectionName(), channel.peerHost(), channel.peerPort()),
                ViewValues.time(channel.idleSinceMillis()),
                0,
                channelStats(channel),
                null,
                isDetailed ? publishes(channel) : null);
    }

    private List<ChannelView.Publishing> publishes(ChannelStatistics channel) {
        List<ChannelView.Publishing> list = new ArrayList<>();
        for (ChannelStatistics.Exchange each : channel.exchanges()) {
            Map<Counter, Count> counts = new EnumMap<>(Counter.class);
            rates.count(counts, channel.name() + " to " + each.exchange(), Counter.PUBLISH, each.publishIn());
            list.add(new ChannelView.Publishing(
                    new ChannelView.ExchangeReference(each.exchange(), channel.vhost()), new MessageStats(counts)));
        }
        return list;
    }

    private MessageStats channelStats(ChannelStatistics channel) {
        ChannelStatistics.Counters counters = channel.counters();
        Map<Counter, Count> counts = new EnumMap<>(Counter.class);
        String id = channel.name();
        rates.note(id, MetricHistory.UNACKED, channel.unacked());
        rates.note(id, "messages_unconfirmed", channel.unconfirmed());
        if (counters.published() > 0) {
            rates.count(counts, id, Counter.PUBLISH, counters.published());
            rates.count(counts, id, Counter.CONFIRM, counters.confirmed());
            rates.count(counts, id, Counter.RETURN_UNROUTABLE, counters.returnedUnroutable());
            rates.count(counts, id, Counter.DROP_UNROUTABLE, counters.droppedUnroutable());
        }
        long given = counters.delivered() + counters.deliveredNoAck() + counters.got() + counters.gotNoAck();
        if (given + counters.gotEmpty() > 0) {
            rates.count(counts, id, Counter.ACK, counters.acked());
            rates.count(counts, id, Counter.DELIVER, counters.delivered());
            rates.count(counts, id, Counter.DELIVER_NO_ACK, counters.deliveredNoAck());
            rates.count(counts, id, Counter.GET, counters.got());
            rates.count(counts, id, Counter.GET_NO_ACK, counters.gotNoAck());
            rates.count(counts, id, Counter.GET_EMPTY, counters.gotEmpty());
            rates.count(counts, id, Counter.DELIVER_GET, given);
            rates.count(counts, id, Counter.REDELIVER, counters.redelivered());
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
                                reference(channel),
                                !consumer.isNoAck(),
                                consumer.isExclusive(),
                                true,
                                "up",
                                consumer.prefetch(),
                                ViewValues.withoutNulls(consumer.arguments()),
                                consumer.timeoutMillis())))
                .toList();
    }

    private ConsumerView.ChannelReference reference(ChannelStatistics channel) {
        return new ConsumerView.ChannelReference(
                channel.name(),
                channel.number(),
                node,
                channel.user(),
                channel.connectionName(),
                channel.peerHost(),
                channel.peerPort());
    }

    /** What these channels have given to a queue and taken from it. An exchange occurs once for each channel. */
    QueueTraffic traffic(List<ChannelStatistics> channels, QueueName queue) {
        List<ChannelView.Publishing> incoming = new ArrayList<>();
        List<QueueTraffic.Deliveries> deliveries = new ArrayList<>();
        for (ChannelStatistics channel : channels) {
            if (channel.vhost().equals(queue.vhost().value())) {
                channel.copies().stream()
                        .filter(each -> each.queue().equals(queue.value()))
                        .forEach(each -> incoming.add(incoming(channel, each)));
                channel.deliveries().stream()
                        .filter(each -> each.queue().equals(queue.value()))
                        .forEach(each -> deliveries.add(deliveries(channel, each)));
            }
        }
        return new QueueTraffic(incoming, deliveries);
    }

    private ChannelView.Publishing incoming(ChannelStatistics channel, ChannelStatistics.QueuePublishes copies) {
        Map<Counter, Count> counts = new EnumMap<>(Counter.class);
        String id = channel.name() + " by " + copies.exchange() + " to " + copies.queue();
        rates.count(counts, id, Counter.PUBLISH, copies.count());
        return new ChannelView.Publishing(
                new ChannelView.ExchangeReference(copies.exchange(), channel.vhost()), new MessageStats(counts));
    }

    private QueueTraffic.Deliveries deliveries(ChannelStatistics channel, ChannelStatistics.Deliveries taken) {
        Map<Counter, Count> counts = new EnumMap<>(Counter.class);
        String id = channel.name() + " from " + taken.queue();
        long given = taken.delivered() + taken.deliveredNoAck() + taken.got() + taken.gotNoAck();
        rates.count(counts, id, Counter.ACK, taken.acked());
        rates.count(counts, id, Counter.DELIVER, taken.delivered());
        rates.count(counts, id, Counter.DELIVER_NO_ACK, taken.deliveredNoAck());
        rates.count(counts, id, Counter.GET, taken.got());
        rates.count(counts, id, Counter.GET_NO_ACK, taken.gotNoAck());
        rates.count(counts, id, Counter.GET_EMPTY, taken.gotEmpty());
        rates.count(counts, id, Counter.REDELIVER, taken.redelivered());
        rates.count(counts, id, Counter.DELIVER_GET, given);
        return new QueueTraffic.Deliveries(reference(channel), new MessageStats(counts));
    }
}

package io.leveret.node.metrics.prometheus;

import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ClientTotals;
import io.leveret.node.clients.ClientTotals.Total;
import io.leveret.node.clients.ConnectionStatistics;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Writes the metrics of this node's connections and channels, including traffic to remote queues. Thread-safe. */
record ClientMetrics(ClientTotals totals) {
    /** A channel's counters for one exchange or queue. */
    private record ChannelCounts<T>(ChannelStatistics channel, T counts) {}

    void write(Scrape scrape, MetricsWriter out) {
        writeConnections(scrape.connections(), out);
        writeChannels(scrape.channels(), out);
        writePublishes(scrape.channels(), out);
        writeDeliveries(scrape.channels(), out);
        writeGlobalPublishes(scrape.channels(), out);
        writeGlobalDeliveries(out);
    }

    private void writeConnections(List<ConnectionStatistics> connections, MetricsWriter out) {
        // RabbitMQ also uses the label "channel" for connections.
        Function<ConnectionStatistics, Labels> labels = stats -> Labels.of("channel", stats.name());
        out.general().gauge("rabbitmq_connections", "Open connections", connections.size());
        out.family(MetricFamily.CONNECTION_COARSE_METRICS)
                .perObject(connections, labels)
                .counter(
                        "rabbitmq_connection_incoming_bytes_total",
                        "Bytes from clients",
                        ConnectionStatistics::receivedBytes,
                        totals.get(Total.RECEIVED_BYTES))
                .counter(
                        "rabbitmq_connection_outgoing_bytes_total",
                        "Bytes to clients",
                        ConnectionStatistics::sentBytes,
                        totals.get(Total.SENT_BYTES));
        out.family(MetricFamily.CONNECTION_METRICS)
                .perObject(connections, labels)
                .counter(
                        "rabbitmq_connection_incoming_packets_total",
                        "Frames from clients",
                        ConnectionStatistics::receivedFrames,
                        totals.get(Total.RECEIVED_FRAMES))
                .counter(
                        "rabbitmq_connection_outgoing_packets_total",
                        "Frames to clients",
                        ConnectionStatistics::sentFrames,
                        totals.get(Total.SENT_FRAMES))
                .gauge(
                        "rabbitmq_connection_pending_packets",
                        "Bytes that the socket has not accepted yet",
                        ConnectionStatistics::sendPendingBytes)
                .gauge("rabbitmq_connection_channels", "Channels of the connection", ConnectionStatistics::channels);
    }

    private static void writeChannels(List<ChannelStatistics> channels, MetricsWriter out) {
        out.general()
                .gauge("rabbitmq_channels", "Open channels", channels.size())
                .gauge("rabbitmq_consumers", "Consumers of this node's clients", consumerCount(channels));
        out.family(MetricFamily.CHANNEL_METRICS)
                .perObject(channels, stats -> Labels.of("channel", stats.name()))
                .gauge(
                        "rabbitmq_channel_consumers",
                        "Consumers of the channel",
                        stats -> stats.consumers().size())
                .gauge("rabbitmq_channel_messages_unacked", "Unsettled deliveries", ChannelStatistics::unacked)
                .gauge(
                        "rabbitmq_channel_messages_unconfirmed",
                        "Publishes that wait for a confirm",
                        ChannelStatistics::unconfirmed)
                .gauge(
                        "rabbitmq_channel_messages_uncommitted",
                        "Publishes that a transaction holds",
                        ChannelStatistics::uncommitted)
                .gauge(
                        "rabbitmq_channel_acks_uncommitted",
                        "Settlements that a transaction holds",
                        ChannelStatistics::uncommittedAcks)
                .gauge("rabbitmq_consumer_prefetch", "Prefetch of each new consumer", ChannelStatistics::prefetch)
                .gauge("rabbitmq_channel_prefetch", "Prefetch of the whole channel", ChannelStatistics::globalPrefetch);
    }

    private void writePublishes(List<ChannelStatistics> channels, MetricsWriter out) {
        MetricsWriter.Section family = out.family(MetricFamily.CHANNEL_EXCHANGE_METRICS);
        family.perObject(
                        flatten(channels, ChannelStatistics::exchanges),
                        row -> labels(row.channel).add("exchange", row.counts.exchange()))
                .counter(
                        "rabbitmq_channel_messages_published_total",
                        "Publishes",
                        row -> row.counts.publishIn(),
                        totals.get(Total.PUBLISHED))
                .counter(
                        "rabbitmq_channel_messages_unroutable_returned_total",
                        "Mandatory publishes that reached no queue",
                        row -> row.counts.returned(),
                        totals.get(Total.RETURNED))
                .counter(
                        "rabbitmq_channel_messages_unroutable_dropped_total",
                        "Other publishes that reached no queue",
                        row -> row.counts.dropped(),
                        totals.get(Total.DROPPED));
        family.perObject(channels, ClientMetrics::labels)
                .counter(
                        "rabbitmq_channel_messages_confirmed_total",
                        "Publishes that were acked or nacked",
                        stats -> stats.counters().confirmed(),
                        totals.get(Total.CONFIRMED));
    }

    private void writeDeliveries(List<ChannelStatistics> channels, MetricsWriter out) {
        out.family(MetricFamily.CHANNEL_QUEUE_METRICS)
                .perObject(
                        flatten(channels, ChannelStatistics::deliveries),
                        row -> labels(row.channel).add("queue", row.counts.queue()))
                .counter(
                        "rabbitmq_channel_get_ack_total",
                        "Gets that need an ack",
                        row -> row.counts.gets(),
                        totals.get(Total.GETS))
                .counter(
                        "rabbitmq_channel_get_total",
                        "Gets that need no ack",
                        row -> row.counts.getsNoAck(),
                        totals.get(Total.GETS_NO_ACK))
                .counter(
                        "rabbitmq_channel_get_empty_total",
                        "Gets that found no message",
                        row -> row.counts.emptyGets(),
                        totals.get(Total.EMPTY_GETS))
                .counter(
                        "rabbitmq_channel_messages_delivered_ack_total",
                        "Deliveries that need an ack",
                        row -> row.counts.delivered(),
                        totals.get(Total.DELIVERED))
                .counter(
                        "rabbitmq_channel_messages_delivered_total",
                        "Deliveries that need no ack",
                        row -> row.counts.deliveredNoAck(),
                        totals.get(Total.DELIVERED_NO_ACK))
                .counter(
                        "rabbitmq_channel_messages_redelivered_total",
                        "Deliveries and gets marked as redelivered",
                        row -> row.counts.redelivered(),
                        totals.get(Total.REDELIVERED))
                .counter(
                        "rabbitmq_channel_messages_acked_total",
                        "Messages that clients acked",
                        row -> row.counts.acked(),
                        totals.get(Total.ACKED));
    }

    private void writeGlobalPublishes(List<ChannelStatistics> channels, MetricsWriter out) {
        Function<String, Stream<ChannelStatistics>> channelsOf = protocol ->
                channels.stream().filter(stats -> stats.protocolLabel().equals(protocol));
        out.general()
                .labelled(totals.protocols(), protocol -> Labels.of("protocol", protocol))
                .gauge(
                        "rabbitmq_global_publishers",
                        "Open channels that have published",
                        protocol -> (double) channelsOf
                                .apply(protocol)
                                .filter(stats -> stats.counters().published() > 0)
                                .count())
                .gauge(
                        "rabbitmq_global_consumers",
                        "Consumers of this node's clients",
                        protocol -> consumerCount(channelsOf.apply(protocol).toList()))
                .counter("rabbitmq_global_messages_received_total", "Publishes", sum(Total.PUBLISHED))
                .counter(
                        "rabbitmq_global_messages_received_confirm_total",
                        "Publishes in confirm mode",
                        sum(Total.PUBLISHED_FOR_CONFIRM))
                .counter("rabbitmq_global_messages_routed_total", "Copies passed to queues", sum(Total.ROUTED))
                .counter(
                        "rabbitmq_global_messages_confirmed_total",
                        "Publishes that were acked or nacked",
                        sum(Total.CONFIRMED))
                .counter(
                        "rabbitmq_global_messages_unroutable_returned_total",
                        "Mandatory publishes that reached no queue",
                        sum(Total.RETURNED))
                .counter(
                        "rabbitmq_global_messages_unroutable_dropped_total",
                        "Other publishes that reached no queue",
                        sum(Total.DROPPED));
    }

    private void writeGlobalDeliveries(MetricsWriter out) {
        out.general()
                .labelled(
                        totals.protocols(),
                        protocol -> Labels.of("protocol", protocol).merge(QueueMetrics.QUEUE_TYPE_LABELS))
                .counter(
                        "rabbitmq_global_messages_delivered_total",
                        "Deliveries and gets",
                        sum(Total.DELIVERED, Total.DELIVERED_NO_ACK, Total.GETS, Total.GETS_NO_ACK))
                .counter(
                        "rabbitmq_global_messages_delivered_consume_manual_ack_total",
                        "Deliveries that need an ack",
                        sum(Total.DELIVERED))
                .counter(
                        "rabbitmq_global_messages_delivered_consume_auto_ack_total",
                        "Deliveries that need no ack",
                        sum(Total.DELIVERED_NO_ACK))
                .counter(
                        "rabbitmq_global_messages_delivered_get_manual_ack_total",
                        "Gets that need an ack",
                        sum(Total.GETS))
                .counter(
                        "rabbitmq_global_messages_delivered_get_auto_ack_total",
                        "Gets that need no ack",
                        sum(Total.GETS_NO_ACK))
                .counter(
                        "rabbitmq_global_messages_get_empty_total", "Gets that found no message", sum(Total.EMPTY_GETS))
                .counter(
                        "rabbitmq_global_messages_redelivered_total",
                        "Deliveries and gets marked as redelivered",
                        sum(Total.REDELIVERED))
                .counter(
                        "rabbitmq_global_messages_acknowledged_total", "Messages that clients acked", sum(Total.ACKED));
    }

    private ToDoubleFunction<String> sum(Total... summands) {
        return protocol -> Stream.of(summands)
                .mapToLong(total -> totals.get(protocol, total))
                .sum();
    }

    private static int consumerCount(List<ChannelStatistics> channels) {
        return channels.stream().mapToInt(stats -> stats.consumers().size()).sum();
    }

    private static Labels labels(ChannelStatistics channel) {
        return Labels.of("channel", channel.name(), "vhost", channel.vhost());
    }

    private static <T> List<ChannelCounts<T>> flatten(
            List<ChannelStatistics> channels, Function<ChannelStatistics, List<T>> getter) {
        return channels.stream()
                .flatMap(channel -> getter.apply(channel).stream().map(counts -> new ChannelCounts<>(channel, counts)))
                .toList();
    }
}

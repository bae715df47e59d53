package io.leveret.node.clients;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.vhost.PublishServices;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The counters of one channel. Used on the connection's event loop. */
public final class ChannelCounters implements PublishServices.PublishRecorder {
    /** Deliveries from further queues appear only in the sums of the channel. */
    public static final int QUEUES_MAX = 256;

    long published;
    long routed;
    public long confirmed;
    public long returnedUnroutable;
    public long droppedUnroutable;
    public final ExchangeCounts exchanges = new ExchangeCounts();

    /** Direct replies, and deliveries from the queues beyond {@link #QUEUES_MAX}. */
    public final DeliveryCounts otherDeliveries = new DeliveryCounts();

    private final Map<String, DeliveryCounts> byQueue = new HashMap<>();
    private final ClientTotals.Contribution share;
    private long publishedWithoutConfirm = Long.MAX_VALUE;

    public ChannelCounters(ClientTotals totals) {
        this.share = totals.newShare();
    }

    @Override
    public void published(VhostName vhost, String exchange, int queues) {
        published++;
        routed += queues;
        exchanges.published(exchange, queues);
    }

    /** The channel is in confirm mode from now on. */
    public void confirmSelected() {
        publishedWithoutConfirm = Math.min(publishedWithoutConfirm, published);
    }

    /** The counts for a queue. A subscription keeps them, so that a delivery needs no look-up. */
    public DeliveryCounts of(QueueName queue) {
        return byQueue.size() < QUEUES_MAX
                ? byQueue.computeIfAbsent(queue.value(), name -> new DeliveryCounts())
                : byQueue.getOrDefault(queue.value(), otherDeliveries);
    }

    public List<ChannelStatistics.Deliveries> deliveries() {
        return byQueue.entrySet().stream()
                .map(each -> each.getValue().snapshot(each.getKey()))
                .toList();
    }

    /** Sums the counters up, and brings the totals of the node up to date with them. */
    public ChannelStatistics.Counters report() {
        DeliveryCounts all = new DeliveryCounts();
        all.add(otherDeliveries);
        byQueue.values().forEach(all::add);
        ChannelStatistics.Counters counters = new ChannelStatistics.Counters(
                published,
                Math.max(0, published - publishedWithoutConfirm),
                routed,
                confirmed,
                returnedUnroutable,
                droppedUnroutable,
                all.delivered,
                all.deliveredNoAck,
                all.got,
                all.gotNoAck,
                all.gotEmpty,
                all.acked,
                all.redelivered);
        share.update(counters);
        return counters;
    }
}

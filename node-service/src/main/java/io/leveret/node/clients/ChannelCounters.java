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
    public static final int MAX_QUEUES = 256;

    long published;
    long routed;
    public long confirmed;
    public long returnedUnroutable;
    public long droppedUnroutable;
    public final ExchangeCounts exchanges = new ExchangeCounts();

    /** Direct replies, and deliveries from the queues beyond {@link #MAX_QUEUES}. */
    public final DeliveryCounts otherDeliveries = new DeliveryCounts();

    private final Map<String, DeliveryCounts> byQueue = new HashMap<>();
    private final ClientTotals.Contribution contribution;
    private long publishedWithoutConfirm = Long.MAX_VALUE;

    public ChannelCounters(ClientTotals totals) {
        this.contribution = totals.newContribution();
    }

    @Override
    public void recordPublish(VhostName vhost, String exchange, int queueCount) {
        published++;
        routed += queueCount;
        exchanges.recordPublish(exchange, queueCount);
    }

    /** The channel is in confirm mode from now on. */
    public void onConfirmSelected() {
        publishedWithoutConfirm = Math.min(publishedWithoutConfirm, published);
    }

    /** The counts for a queue. A subscription keeps them, so that a delivery needs no look-up. */
    public DeliveryCounts countsFor(QueueName queue) {
        return byQueue.size() < MAX_QUEUES
                ? byQueue.computeIfAbsent(queue.value(), name -> new DeliveryCounts())
                : byQueue.getOrDefault(queue.value(), otherDeliveries);
    }

    public List<ChannelStatistics.Deliveries> deliveries() {
        return byQueue.entrySet().stream()
                .map(entry -> entry.getValue().snapshot(entry.getKey()))
                .toList();
    }

    /** Sums the counters up, and brings the totals of the node up to date with them. */
    public ChannelStatistics.Counters report() {
        DeliveryCounts total = new DeliveryCounts();
        total.add(otherDeliveries);
        byQueue.values().forEach(total::add);
        ChannelStatistics.Counters counters = new ChannelStatistics.Counters(
                published,
                Math.max(0, published - publishedWithoutConfirm),
                routed,
                confirmed,
                returnedUnroutable,
                droppedUnroutable,
                total.delivered,
                total.deliveredNoAck,
                total.gets,
                total.getsNoAck,
                total.emptyGets,
                total.acked,
                total.redelivered);
        contribution.update(counters);
        return counters;
    }
}

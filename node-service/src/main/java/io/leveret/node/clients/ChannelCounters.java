package io.leveret.node.clients;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.vhost.PublishServices;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The counters of one channel. Used on the connection's event loop. */
public final class ChannelCounters implements PublishServices.PublishRecorder {
    /** Maximum number of queues counted individually. The rest appear only in the channel's totals. */
    public static final int MAX_QUEUES = 256;

    long published;
    long routed;
    public long confirmed;
    public long returnedUnroutable;
    public long droppedUnroutable;
    public final ExchangeCounts exchanges = new ExchangeCounts();

    /** Counts direct replies, and deliveries from queues that exceed the {@link #MAX_QUEUES} limit. */
    public final DeliveryCounts otherDeliveries = new DeliveryCounts();

    private final Map<String, DeliveryCounts> byQueue = new HashMap<>(2);
    private final ClientTotals.Contribution contribution;
    private long publishedWithoutConfirm = Long.MAX_VALUE;

    public ChannelCounters(ClientTotals totals, String protocol) {
        this.contribution = totals.newContribution(protocol);
    }

    @Override
    public void recordPublish(VhostName vhost, String exchange, int queueCount) {
        published++;
        routed += queueCount;
        exchanges.recordPublish(exchange, queueCount);
    }

    /** Called when the channel enters confirm mode. */
    public void onConfirmSelected() {
        publishedWithoutConfirm = Math.min(publishedWithoutConfirm, published);
    }

    /** Returns the counts for a queue. A subscription caches them, so that a delivery needs no lookup. */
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

    /** Returns the summed counters, and updates the node's totals with them. */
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

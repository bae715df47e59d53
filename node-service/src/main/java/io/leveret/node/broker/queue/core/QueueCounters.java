package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.SubscriptionOptions;

/** The statistics of one leadership. Owned by the queue's executor. */
final class QueueCounters {
    long published;
    long delivered;
    long deliveredNoAck;
    long got;
    long gotNoAck;
    long acked;
    long redelivered;

    /** A delivery went out. */
    QueueStatistics statistics(
            QueueCounts counts, LiveMessages live, long deadLettering, long usedAtMillis, ConsumerRegistry consumers) {
        return new QueueStatistics(
                counts.ready(),
                counts.unacked(),
                live.readyBytes(),
                live.bytes() - live.readyBytes(),
                live.residentCount(),
                live.residentBytes(),
                live.persistentCount(),
                deadLettering,
                live.persistentBytes(),
                published,
                delivered,
                deliveredNoAck,
                got,
                gotNoAck,
                acked,
                redelivered,
                usedAtMillis,
                live.headTimestamp(),
                counts.ready() == 0 || consumers.scheduler().hasNext(),
                consumers.statistics());
    }

    void delivered(SubscriptionOptions options, boolean isRedelivered) {
        if (options.isPassive()) {
            if (options.isNoAck()) {
                gotNoAck++;
            } else {
                got++;
            }
        } else if (options.isNoAck()) {
            deliveredNoAck++;
        } else {
            delivered++;
        }
        redelivered += isRedelivered ? 1 : 0;
    }
}

package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.SubscriptionOptions;

/** Message counters of a queue, since this node became its leader. Owned by the queue's executor. */
final class QueueCounters {
    long published;
    long delivered;
    long deliveredNoAck;
    long gets;
    long getsNoAck;
    long acked;
    long redelivered;

    private final QueueState state;

    QueueCounters(QueueState state) {
        this.state = state;
    }

    QueueStatistics toStatistics(
            QueueCounts counts,
            long lastUsedMillis,
            long uncommittedDeadLetters,
            ConsumerRegistry consumers,
            QueueStatistics.Retries retries,
            QueueStatistics.Observation observation) {
        LiveMessages live = state.live();
        LiveMessage oldest = live.first();
        return new QueueStatistics(
                counts.ready(),
                counts.unacked(),
                live.readyBytes(),
                live.bytes() - live.readyBytes() - retries.bytes(),
                live.residentCount(),
                live.residentBytes(),
                live.persistentCount(),
                observation.flow().backlog().deadLettering(),
                live.persistentBytes(),
                published,
                delivered,
                deliveredNoAck,
                gets,
                getsNoAck,
                acked,
                redelivered,
                lastUsedMillis,
                live.headTimestamp(),
                counts.ready() == 0 || consumers.scheduler().hasNext(),
                consumers.statistics(),
                oldest == null ? null : state.acceptedAtMillis(oldest.id()),
                retries,
                uncommittedDeadLetters,
                observation);
    }

    void recordDelivery(SubscriptionOptions options, boolean isRedelivered) {
        if (options.isPassive()) {
            if (options.isNoAck()) {
                getsNoAck++;
            } else {
                gets++;
            }
        } else if (options.isNoAck()) {
            deliveredNoAck++;
        } else {
            delivered++;
        }
        redelivered += isRedelivered ? 1 : 0;
    }
}

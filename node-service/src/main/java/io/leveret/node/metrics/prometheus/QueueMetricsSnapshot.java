package io.leveret.node.metrics.prometheus;

import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.ReplicationStatus;
import io.prometheus.metrics.model.snapshots.Labels;

/**
 * A queue that this node leads, at the time of a scrape.
 *
 * @param consumerCapacity the part of the time in which no message waited for a consumer
 */
record QueueMetricsSnapshot(
        QueuePlacement placement, QueueStatistics figures, ReplicationStatus replication, double consumerCapacity) {
    String vhost() {
        return placement.queue().vhost().value();
    }

    String name() {
        return placement.queue().value();
    }

    Labels labels() {
        return Labels.of("vhost", vhost(), "queue", name());
    }

    long messages() {
        return figures.ready() + figures.unacked();
    }

    long bytes() {
        return figures.readyBytes() + figures.unackedBytes();
    }

    /** As in the HTTP API, bodies in memory count for ready messages first. */
    long readyInMemory() {
        return Math.min(figures.ready(), figures.messagesInMemory());
    }

    double headTimestamp() {
        Long timestamp = figures.headTimestamp();
        return timestamp == null ? Double.NaN : timestamp;
    }

    int mirrors() {
        return placement.mirrors().size();
    }

    long mirrorsInSync() {
        return placement.mirrors().stream().filter(placement::isInSync).count();
    }
}

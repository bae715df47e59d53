package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.metadata.QueuePlacement;

/** A queue's current leader according to the local metadata. Written by the metadata thread, read by any thread. */
final class QueueRoute {
    private final QueueName name;
    private final long incarnation;
    private final boolean isDurable;
    private volatile LeaderAndEpoch leader;
    /** The node named in error messages: the last known leader, or else the first replica. */
    private volatile NodeName homeNode;

    private volatile boolean isDeleted;
    private volatile boolean wasDeletedAsEmpty;

    QueueRoute(QueuePlacement placement, boolean isDurable, NodeName self) {
        this.name = placement.queue();
        this.incarnation = placement.incarnation();
        this.isDurable = isDurable;
        this.homeNode = homeNodeOf(placement, self);
        this.leader = LeaderAndEpoch.of(placement);
    }

    private static NodeName homeNodeOf(QueuePlacement placement, NodeName fallback) {
        if (placement.leader() != null) {
            return placement.leader();
        }
        return placement.replicas().isEmpty()
                ? fallback
                : placement.replicas().get(0).node();
    }

    QueueName name() {
        return name;
    }

    long incarnation() {
        return incarnation;
    }

    LeaderAndEpoch leader() {
        return leader;
    }

    boolean isDeleted() {
        return isDeleted;
    }

    /** Updates the leader, unless the placement is outdated. Returns whether clients of the queue must reconnect. */
    boolean update(QueuePlacement placement) {
        LeaderAndEpoch previous = leader;
        LeaderAndEpoch current = LeaderAndEpoch.of(placement);
        if (current.version() < previous.version()) {
            return false;
        }
        homeNode = homeNodeOf(placement, homeNode);
        leader = current;
        return !current.isSameLeader(previous);
    }

    /** Whether the queue was deleted on condition that it was empty, so that no message may be dropped with it. */
    boolean wasDeletedAsEmpty() {
        return wasDeletedAsEmpty;
    }

    void markDeleted(boolean wasEmpty) {
        wasDeletedAsEmpty = wasEmpty;
        isDeleted = true;
    }

    /** Returns the error for a client that needs the leader while there is none. */
    QueueUnavailableException unavailableError() {
        return isDeleted
                ? deletedError()
                : new QueueUnavailableException("home node '" + homeNode + "' of " + (isDurable ? "durable " : "")
                        + "queue " + name + " is down or inaccessible");
    }

    QueueUnavailableException deletedError() {
        return new QueueUnavailableException("no queue " + name);
    }
}

package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.metadata.QueuePlacement;

/**
 * Where the clients of this node find one life of a queue, as the applied metadata says. The thread that applies
 * metadata changes it; any thread reads it.
 */
final class QueueRoute {
    private final QueueName name;
    private final long incarnation;
    private final boolean isDurable;
    private volatile LeaderAndEpoch lead;
    /** The last known leader, or else the first replica: errors name it. */
    private volatile NodeName home;

    private volatile boolean isDeleted;

    QueueRoute(QueuePlacement placement, boolean isDurable, NodeName self) {
        this.name = placement.queue();
        this.incarnation = placement.incarnation();
        this.isDurable = isDurable;
        this.home = homeOf(placement, self);
        this.lead = LeaderAndEpoch.of(placement);
    }

    private static NodeName homeOf(QueuePlacement placement, NodeName otherwise) {
        if (placement.leader() != null) {
            return placement.leader();
        }
        return placement.replicas().isEmpty()
                ? otherwise
                : placement.replicas().get(0).node();
    }

    QueueName name() {
        return name;
    }

    long incarnation() {
        return incarnation;
    }

    LeaderAndEpoch lead() {
        return lead;
    }

    boolean isDeleted() {
        return isDeleted;
    }

    /** Takes a newer placement. @return whether origins must connect again */
    boolean update(QueuePlacement placement) {
        LeaderAndEpoch before = lead;
        LeaderAndEpoch now = LeaderAndEpoch.of(placement);
        if (now.version() < before.version()) {
            return false;
        }
        home = homeOf(placement, home);
        lead = now;
        return !now.isSameLeader(before);
    }

    void delete() {
        isDeleted = true;
    }

    /** The error for a client that needs the leader while there is none. */
    QueueUnavailableException unavailable() {
        return isDeleted
                ? gone()
                : new QueueUnavailableException("home node '" + home + "' of " + (isDurable ? "durable " : "")
                        + "queue " + name + " is down or inaccessible");
    }

    /** The error for a client whose queue was deleted. */
    QueueUnavailableException gone() {
        return new QueueUnavailableException("no queue " + name);
    }
}

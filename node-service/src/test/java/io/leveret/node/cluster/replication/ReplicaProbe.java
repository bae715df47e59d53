package io.leveret.node.cluster.replication;

import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.BodyReader;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.context.QueuePolicy;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.copy.QueueMode;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Gives tests of other packages access to a replica and its view of the metadata. Called on the replica's executor. */
public final class ReplicaProbe {
    private ReplicaProbe() {}

    public static ReplicaSet replicas(ClusterImage image, QueuePlacement placement) {
        return new ReplicaSetFactory(image).create(placement);
    }

    public static QueueMode mode(VhostReplicationState.Role role) {
        return QueuePolicy.modeOf(role);
    }

    /** Returns the replicas that lead their queue. Thread-safe. */
    public static List<LocalReplica> leaders(LocalReplicas node) {
        return node.replicas.all().stream().filter(LocalReplica::isLeading).toList();
    }

    /** The number of messages that the replica holds. */
    public static long held(LocalReplica replica) {
        return replica.state().queue().live().count();
    }

    /**
     * Reads the body of the oldest message from disk again and again.
     *
     * @param found counts the bodies that were read
     */
    public static void keepReading(LocalReplica replica, BooleanSupplier goesOn, AtomicLong found) {
        LiveMessages live = replica.state().queue().live();
        IdRangeSet ids = live.ids(MessageId.ZERO, replica.state().end());
        MessageId oldest = new MessageId(ids.epoch(0), ids.firstIndex(0));
        keepReading(replica, oldest, goesOn, found);
    }

    private static void keepReading(LocalReplica replica, MessageId id, BooleanSupplier goesOn, AtomicLong found) {
        LiveMessage now = Objects.requireNonNull(replica.state().queue().live().get(id));
        replica.disk().read(List.of(new BodyReader.Request(id, now.position())), messages -> {
            found.addAndGet(messages.get(0) == null ? 0 : 1);
            if (goesOn.getAsBoolean()) {
                keepReading(replica, id, goesOn, found);
            }
        });
    }
}

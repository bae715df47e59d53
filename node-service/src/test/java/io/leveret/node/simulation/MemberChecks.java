package io.leveret.node.simulation;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.Seams;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks which messages the members of the in-sync set hold: after metadata commands, at random moments, and at the
 * end.
 */
final class MemberChecks {
    private final SimulatedCluster cluster;

    MemberChecks(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * A member that has applied all its leader's events has all its leader's messages.
     *
     * @param isThorough whether to compare what they remember, too
     */
    void ofMembers(boolean isThorough) {
        ReplicaSet placement = SimulatedMetadata.replicas(cluster.metadata.newest(), SimulatedCluster.QUEUE);
        if (placement == null || placement.leader() == ReplicaSet.NO_NODE) {
            return;
        }
        SimulatedReplica leader = intact(placement, placement.leader());
        if (leader == null || leader.leader == null || leader.leader.epoch() != placement.epoch()) {
            return;
        }
        for (ReplicaSet.Replica each : placement.replicas()) {
            SimulatedReplica replica = each.isInSync() ? intact(placement, each.node()) : null;
            boolean isFollowing = replica != null
                    && replica.mirror != null
                    && replica.mirror.isStreaming()
                    && replica.mirror.epoch() == placement.epoch();
            if (isFollowing) {
                MessageId base = replica.state.baseEnd();
                if (base.epoch() == placement.epoch() && base.compareTo(leader.leader.committed()) > 0) {
                    throw new Violation("I3 member " + each.node() + " cannot undo " + base + ", committed is "
                            + leader.leader.committed());
                }
                if (replica.state.end().equals(leader.state.end())) {
                    compare(each.node(), replica, leader, isThorough);
                }
            }
        }
    }

    private void compare(int node, SimulatedReplica replica, SimulatedReplica leader, boolean isThorough) {
        SimulatedDuplicates.checkKeys(node, replica.state);
        boolean isSame = replica.state
                .queue()
                .live()
                .ids()
                .equals(leader.state.queue().live().ids());
        if (isThorough && !Seams.messages(replica.state).equals(Seams.messages(leader.state))) {
            throw new Violation("I3 member " + node + " has " + Seams.messages(replica.state) + ", its leader "
                    + Seams.messages(leader.state));
        }
        boolean isForgetful = !isThorough || !replica.state.baseEnd().equals(leader.state.baseEnd());
        if (!isSame || !(isForgetful || account(replica).equals(account(leader)))) {
            throw new Violation("I3 member " + node + " differs: " + Seams.describe(replica.state) + " "
                    + account(replica) + " from its leader: " + Seams.describe(leader.state) + " " + account(leader));
        }
    }

    private String account(SimulatedReplica replica) {
        Ledger ledger = cluster.ledger(replica.stream.incarnation());
        return Seams.account(replica.state, publish -> ledger.isAnswered(publish) || isGone(publish));
    }

    /** The replica on a node, if it has the boot and generation that metadata records. */
    private @Nullable SimulatedReplica intact(ReplicaSet placement, int number) {
        SimulatedNode node = cluster.node(number);
        ReplicaSet.Replica recorded = placement.replica(number);
        SimulatedReplica replica = node.replica;
        boolean isIntact = replica != null
                && recorded != null
                && node.boot == recorded.boot()
                && replica.stream.incarnation() == placement.incarnation()
                && replica.stream.generation() == recorded.generation();
        return isIntact ? replica : null;
    }

    void ofCommand(QueuePlacement placement, List<Promotion> promotions, ClusterCommand command) {
        ReplicaSet replicas = SimulatedMetadata.replicas(cluster.metadata.newest(), SimulatedCluster.QUEUE);
        boolean isClean = command instanceof ClusterCommand.Join
                || promotions.stream()
                        .anyMatch(each -> each.kind() == Promotion.Kind.CLEAN || each.kind() == Promotion.Kind.MOVED);
        for (ReplicaSet.Replica each : replicas.replicas()) {
            SimulatedReplica replica = intact(replicas, each.node());
            if (isClean && each.isInSync() && replica != null) {
                cluster.ledger(placement.incarnation()).checkMember(each.node(), replica.state);
            }
        }
    }

    /** Whatever a leader proposed, it counts only in the epoch of that leader. @param before what the command met */
    static void ofStaleCommand(ClusterCommand command, @Nullable QueuePlacement before) {
        long epoch = epochOf(command);
        if (epoch != 0 && before != null && epoch != before.epoch()) {
            throw new Violation("I2 in epoch " + before.epoch() + " counts " + command);
        }
    }

    private static long epochOf(ClusterCommand command) {
        if (command instanceof ClusterCommand.Open open) {
            return open.steps().get(0).epoch();
        } else if (command instanceof ClusterCommand.Join join) {
            return join.steps().get(0).epoch();
        } else if (command instanceof ClusterCommand.Shrink shrink) {
            return shrink.steps().get(0).epoch();
        } else if (command instanceof ClusterCommand.Release release) {
            return release.steps().get(0).epoch();
        } else if (command instanceof ClusterCommand.Move move) {
            return move.steps().get(0).epoch();
        }
        return command instanceof ClusterCommand.MergeDone done
                ? done.steps().get(0).epoch()
                : 0;
    }

    /** A restart would find what the replica holds, except for transient messages. */
    void ofJournal(SimulatedNode node) {
        SimulatedReplica replica = node.replica;
        if (replica == null
                || !cluster.isDurable
                || node.disk.isCorrupt(replica.stream)
                || node.disk.records(replica.stream).isEmpty()) {
            return;
        }
        Ledger ledger = cluster.ledger(replica.stream.incarnation());
        String difference = cluster.seams.differenceFromJournal(
                replica.state,
                node.disk.checkpoint(replica.stream),
                node.disk.covered(replica.stream),
                node.disk.records(replica.stream),
                ledger::isLasting,
                publish -> ledger.isAnswered(publish) || isGone(publish));
        if (difference != null) {
            throw new Violation("I9 replica " + node.number + ": " + difference);
        }
    }

    /**
     * Compares a replica after a restart with its first records.
     *
     * @return the difference, or null
     */
    @Nullable
    String differenceAfterRestart(SimulatedNode node, SimulatedDisk.Stream stream, ReplicaState found, int count) {
        Ledger ledger = cluster.ledger(stream.incarnation());
        return cluster.seams.differenceAfterRestart(
                found,
                node.disk.records(stream).subList(0, count),
                ledger::isLasting,
                publish -> ledger.isAnswered(publish) || isGone(publish));
    }

    /** Whether the process that would send the publish again has ended. */
    private boolean isGone(PublishId publish) {
        return publish.isDeadLetter()
                || !cluster.node(publish.node()).isAlive
                || cluster.node(publish.node()).boot != publish.boot();
    }

    /** Whether all nodes are in sync, and nothing is in flight. */
    boolean isAtRest() {
        ClusterImage image = cluster.metadata.newest();
        QueuePlacement placement = image.placement(SimulatedCluster.QUEUE);
        if (placement == null
                || placement.leader() == null
                || placement.replicas().size() != cluster.nodes.size()) {
            return false;
        }
        for (Replica each : placement.replicas()) {
            if (!each.isInSync() || each.isAbandoned()) {
                return false;
            }
        }
        SimulatedReplica leader = cluster.node(SimulatedMetadata.number(image, placement.leader())).replica;
        if (leader == null || leader.leader == null || !leader.leader.isQuiescent() || leader.isAwaitingClaims) {
            return false;
        }
        // A leader drops nothing while a consumer waits for a body from the disk, or for the index of the groups.
        boolean mayDefer = leader.pendingReads > 0 || (cluster.groups != null && cluster.groups.mayDeferLimit(leader));
        if (mayDefer && Limits.isTooLong(leader)) {
            return false;
        }
        for (SimulatedNode each : cluster.nodes) {
            boolean isSame = each.applied == cluster.metadata.last()
                    && each.isReady
                    && each.client().unanswered() == 0
                    && each.replica != null
                    && each.replica.state.end().equals(leader.state.end())
                    && each.replica.state.tailSize() == 0
                    && (each.replica == leader || each.replica.mirror.isStreaming());
            if (!isSame) {
                return false;
            }
        }
        return true;
    }

    /** The final check, when nothing is in flight: all replicas must hold the same. */
    void atRest() {
        ReplicaSet placement = SimulatedMetadata.replicas(cluster.metadata.newest(), SimulatedCluster.QUEUE);
        SimulatedReplica leader = cluster.node(placement.leader()).replica;
        cluster.limits.atRest(leader);
        cluster.ledger(placement.incarnation()).checkEnd(leader.state, placement, cluster.changes.keepsAll());
        for (SimulatedNode each : cluster.nodes) {
            ofJournal(each);
            compare(each.number, each.replica, leader, true);
        }
    }
}

package io.leveret.node.simulation;

import io.leveret.model.definition.MessageGrouping;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.MessageStatus;
import io.leveret.node.broker.queue.MessageStatus.State;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks I24, the order of message groups, and that no free group is left waiting. It takes the keys from the published
 * messages, and never consults the leader's index.
 */
final class GroupOrderChecker {
    private record Group(long incarnation, String header, String key) {}

    private record Delivery(long epoch, MessageId id) {}

    private record Merged(long incarnation, MessageId id) {}

    /** A message in a leader's queue. Pending dead letters have left their groups, and are omitted. */
    private record Queued(MessageId id, @Nullable String key, State state) {}

    private final SimulatedCluster cluster;
    private final SimulatedGroups groups;
    private final Map<Group, List<Delivery>> deliveries = new HashMap<>();
    private final Set<Merged> merged = new HashSet<>();

    /** The leaders that have had the time and memory to index all messages since they last started to. */
    private final Set<SimulatedReplica> fullyIndexed = new HashSet<>();

    GroupOrderChecker(SimulatedCluster cluster, SimulatedGroups groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    private Ledger ledger(SimulatedReplica leader) {
        return cluster.ledger(leader.stream.incarnation());
    }

    private List<Queued> queued(SimulatedReplica leader, @Nullable MessageGrouping grouping) {
        List<Queued> queued = new ArrayList<>();
        leader.state.queue().live().forEach(entry -> {
            MessageStatus status = leader.queue.status(entry.id());
            if (!status.isDeadLetter()) {
                Message message = ledger(leader).content(entry.id());
                String key = grouping == null ? null : SimulatedGroups.keyOf(message, grouping.header());
                queued.add(new Queued(entry.id(), key, status.state()));
            }
        });
        return queued;
    }

    /** Called when a leader starts, applies another policy or purges the queue. */
    void onReindexing(SimulatedReplica leader) {
        fullyIndexed.remove(leader);
    }

    void onMerged(SimulatedReplica leader, MessageId id) {
        fullyIndexed.remove(leader);
        merged.add(new Merged(leader.stream.incarnation(), id));
    }

    /** A leader delivers a message. {@code knownId} is zero for an auto-ack consumer. */
    void onDelivering(SimulatedReplica leader, long epoch, MessageId knownId, Message message) {
        MessageGrouping grouping = groups.groupingOf(leader);
        String key = grouping == null ? null : SimulatedGroups.keyOf(message, grouping.header());
        if (key == null || !grouping.isOrdered()) {
            return;
        }
        List<Queued> members = queued(leader, grouping).stream()
                .filter(each -> key.equals(each.key))
                .toList();
        Queued oldest = members.get(0);
        boolean isOldest = knownId.equals(MessageId.ZERO)
                ? ledger(leader).content(oldest.id).publishId().equals(message.publishId())
                : oldest.id.equals(knownId);
        // A later message can be out only from before the policy, a merge or a loss. It counts once it is indexed.
        boolean isBusy = (fullyIndexed.contains(leader) || hasAlwaysBeenOrdered(leader))
                && members.stream().skip(1).anyMatch(each -> each.state == State.UNACKED);
        if (!isOldest || isBusy) {
            throw new Violation("I24 " + message.publishId() + " is delivered as " + knownId + " from " + members);
        }
        Group group = new Group(leader.stream.incarnation(), grouping.header(), key);
        checkSequence(group, new Delivery(epoch, oldest.id));
    }

    private boolean hasAlwaysBeenOrdered(SimulatedReplica leader) {
        return !groups.hasPolicyChanges
                && groups.groupingOf(leader).isOrdered()
                && ledger(leader).isLossless()
                && merged.stream().noneMatch(each -> each.incarnation == leader.stream.incarnation());
    }

    /** Compares in the order of the epochs, because a replaced leader may deliver until it notices. */
    private void checkSequence(Group group, Delivery delivery) {
        List<Delivery> known = deliveries.computeIfAbsent(group, none -> new ArrayList<>());
        for (Delivery other : known) {
            if (other.epoch <= delivery.epoch) {
                checkPair(group, other, delivery);
            } else {
                checkPair(group, delivery, other);
            }
        }
        cluster.coverage.groupDeliveries++;
        if (!known.isEmpty() && known.get(known.size() - 1).epoch < delivery.epoch) {
            cluster.coverage.groupsContinued++;
        }
        known.add(delivery);
    }

    private void checkPair(Group group, Delivery first, Delivery second) {
        if (second.id.compareTo(first.id) < 0
                && !merged.contains(new Merged(group.incarnation, second.id))
                && !cluster.ledger(group.incarnation).hadUncleanPromotion(first.epoch, second.epoch)) {
            throw new Violation("I24 " + group + " goes back from " + first + " to " + second);
        }
    }

    /** Called after a claim, which must not give a second consumer a message of a busy group. */
    void checkSingleHolders(SimulatedReplica leader) {
        if (!hasAlwaysBeenOrdered(leader)) {
            return;
        }
        MessageGrouping grouping = groups.groupingOf(leader);
        leader.queue.counts(); // logs the acks in the claim
        Set<String> heldKeys = new HashSet<>();
        for (Queued each : queued(leader, grouping)) {
            if (each.key != null && each.state == State.UNACKED && !heldKeys.add(each.key)) {
                throw new Violation("I24 a key is held twice: " + queued(leader, grouping));
            }
        }
    }

    /** Checks that a leader that waits for no commit, disk or task has left nothing undone. */
    void checkIfIdle(SimulatedReplica leader) {
        if (!isIdle(leader)) {
            return;
        }
        if (!groups.isShortOfMemory) {
            fullyIndexed.add(leader);
        }
        boolean hasCredit = leader.queue.demand(null).hasCapacity();
        if (hasCredit) {
            checkNothingIsFree(leader);
        }
        if (!(hasCredit && groups.mayDeferLimit(leader))) {
            cluster.limits.atRest(leader);
        }
    }

    /** An index that is short of memory must still reach the oldest message. */
    private void checkNothingIsFree(SimulatedReplica leader) {
        MessageGrouping grouping = groups.groupingOf(leader);
        List<Queued> queued = queued(leader, grouping);
        for (Queued each : !groups.isShortOfMemory || queued.isEmpty() ? queued : queued.subList(0, 1)) {
            boolean mayWait = each.key != null
                    && grouping.isOrdered()
                    && queued.stream()
                            .anyMatch(other -> Objects.equals(other.key, each.key)
                                    && (other.id.compareTo(each.id) < 0 || other.state != State.READY));
            if (each.state == State.READY && !mayWait) {
                throw new Violation("I24 a consumer is idle although " + each.id + " is free: " + queued);
            }
        }
        cluster.coverage.idleWithBusyGroups += leader.queue.readyCount() > 0 ? 1 : 0;
    }

    private static boolean isIdle(SimulatedReplica leader) {
        return leader.served.serving().allows(Operation.DELIVER)
                && leader.leader.durable().compareTo(leader.state.end()) >= 0
                && leader.pendingReads == 0
                && leader.node.executor.waiting() == 0;
    }
}

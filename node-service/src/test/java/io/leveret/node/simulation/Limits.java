package io.leveret.node.simulation;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.MessagePropertiesBuilder;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.QueueEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The expiry, priorities and length limit of the queue. It lets the clocks of the nodes pass, each at its own pace, and
 * checks what leaders make of them. A clock goes back when its node starts again.
 */
final class Limits {
    private static final int MAX_PRIORITY = 3;
    private static final int BURST_MILLIS = 40;

    boolean hasPriorities;
    private final boolean hasExpiry;
    private final Random random;
    private final QueueSettings settings;

    /**
     * @param isPlain whether messages neither expire nor have priorities
     * @param length the arguments of the queue that limit its length
     */
    Limits(Random random, boolean isPlain, Map<String, Object> length) {
        this.random = random;
        hasPriorities = random.nextInt(4) == 0 && !isPlain;
        hasExpiry = random.nextInt(4) == 0 && !isPlain;
        Map<String, Object> arguments = new HashMap<>(length);
        if (hasPriorities) {
            arguments.put("x-max-priority", MAX_PRIORITY);
        }
        if (hasExpiry && random.nextBoolean()) {
            arguments.put("x-message-ttl", 100 + random.nextInt(2000));
        }
        settings = QueueSettings.of(arguments, Map.of());
    }

    QueueSettings settings() {
        return settings;
    }

    /** The properties of the next message. */
    byte[] properties() {
        if (!hasPriorities && !hasExpiry) {
            return MessageProperties.NONE;
        }
        MessagePropertiesBuilder properties = MessageProperties.builder();
        if (hasPriorities && random.nextInt(4) != 0) {
            properties.priority(random.nextInt(MAX_PRIORITY + 2));
        }
        if (hasExpiry && random.nextInt(3) == 0) {
            properties.expiration("" + random.nextInt(1000));
        }
        return properties.toBytes();
    }

    void letTimePass(SimulatedNode node) {
        if (hasExpiry && random.nextInt(4) == 0) {
            node.executor.advanceMillis(random.nextInt(BURST_MILLIS));
            node.inBatch(() -> {});
        }
    }

    // ---- what a leader does

    /** A leader is about to append the event. */
    void settling(SimulatedReplica leader, QueueEvent.Settled event) {
        if (event.reason() == QueueEvent.Reason.EXPIRED) {
            long now = leader.node.executor.currentTimeMillis();
            for (LiveMessage each : held(leader, event.ids())) {
                if (each.expiresAtMillis() > now) {
                    throw new Violation("at " + now + " expired " + each);
                }
            }
        } else if (event.reason() == QueueEvent.Reason.OVERFLOW) {
            long left = queuedCount(leader);
            long maxLength = leader.node.cluster.queueSettings.maxLength();
            // Groups keep the messages that only wait for a commit. Deliveries may follow a drop that took several
            // turns.
            SimulatedGroups groups = leader.node.cluster.groups;
            boolean isExact = groups == null;
            if (isExact ? left != maxLength : left < maxLength && groups.batches.equals(BatchLimits.DEFAULT)) {
                throw new Violation(left + " ready messages are left when " + event + " was over the limit");
            } else if (!isExact) {
                return;
            }
            // A retrying message has no place among the priorities, and is dropped by its age.
            held(leader, event.ids()).stream()
                    .filter(each -> !hasPriorities
                            || leader.state.queue().requeues(each.id()).count() == 0)
                    .forEach(each -> checkTurn(leader, each));
        }
    }

    private static long queuedCount(SimulatedReplica leader) {
        LiveMessages live = leader.state.queue().live();
        return live.readyCount() + live.retryingCount();
    }

    private static List<LiveMessage> held(SimulatedReplica leader, IdRangeSet ids) {
        LiveMessages live = leader.state.queue().live();
        List<LiveMessage> held = new ArrayList<>();
        live.forEach(each -> {
            if (ids.contains(each.id())) {
                held.add(each);
            }
        });
        return held;
    }

    /** A leader delivers the message. Without groups, it is the next one in the order of the queue. */
    void delivering(SimulatedReplica leader, MessageId id, Message message) {
        LiveMessage entry = leader.state.queue().live().get(id);
        if (entry == null) {
            return; // the delivery has settled it
        }
        int priority = hasPriorities ? Math.max(0, MessageProperties.of(message).priority()) : 0;
        if (entry.priority() != Math.min(MAX_PRIORITY, priority)) {
            throw new Violation("I4 the priority is " + priority + " of " + entry);
        }
        SimulatedGroups groups = leader.node.cluster.groups;
        if (groups == null || groups.groupingOf(leader) == null) {
            checkTurn(leader, entry);
        }
    }

    /** No ready message comes before this one. */
    private static void checkTurn(SimulatedReplica leader, LiveMessage taken) {
        LiveMessages live = leader.state.queue().live();
        live.forEach(each -> {
            boolean isBefore = each.priority() > taken.priority()
                    || (each.priority() == taken.priority() && each.id().compareTo(taken.id()) < 0);
            if (isBefore && live.isReady(each.id())) {
                throw new Violation("I4 " + taken + " is taken before " + each);
            }
        });
    }

    static boolean isTooLong(SimulatedReplica leader) {
        SimulatedGroups groups = leader.node.cluster.groups;
        long excess = excessCount(leader);
        return excess > 0
                && (groups == null || !groups.mayDeferLimit(leader) || excess > groups.maxCreditedCount(leader));
    }

    /** Returns by how many messages a queue with {@code drop-head} exceeds its length limit. */
    private static long excessCount(SimulatedReplica leader) {
        QueueSettings wanted = leader.node.cluster.queueSettings;
        return wanted.overflow() == QueueSettings.Overflow.DROP_HEAD
                ? Math.max(0, queuedCount(leader) - wanted.maxLength())
                : 0;
    }

    /** When nothing is in flight, nothing is left that should have gone. */
    void atRest(SimulatedReplica leader) {
        if (isTooLong(leader)) {
            throw new Violation(queuedCount(leader) + " ready messages, allowed are "
                    + leader.node.cluster.queueSettings.maxLength());
        }
        leader.scenarios().recordIf(excessCount(leader) > 0, Scenario.LIMIT_DEFERRED_FOR_INDEX);
    }
}

package io.leveret.node.broker.queue.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the consumer for the next delivery. Consumers of the highest priority are served round-robin, and lower
 * priorities only when the higher ones are busy. A consumer without capacity leaves the rotation until its state
 * changes, so that each decision costs O(1) regardless of how many consumers are waiting.
 *
 * <pre>
 * waiting ── activate (can take) ──► in rotation ── next (can take) ──► delivered to, then activate again
 *    ▲                                    │
 *    └──────── next (cannot take) ◄───────┘
 * </pre>
 */
final class DeliveryScheduler {
    /** The groups of consumers, highest priority first. There are few, so a list is fast enough. */
    private final List<PriorityGroup> groups = new ArrayList<>();

    /** The consumers that had credit when they left the rotation, because a window, link or socket was full. */
    private final Set<SubscriptionState> backPressured = new LinkedHashSet<>();

    private static final class PriorityGroup {
        final int priority;
        final ArrayDeque<SubscriptionState> rotation = new ArrayDeque<>(1);
        int memberCount;

        PriorityGroup(int priority) {
            this.priority = priority;
        }
    }

    void add(SubscriptionState subscription) {
        getOrCreateGroup(subscription.priority()).memberCount++;
        activate(subscription);
    }

    void remove(SubscriptionState subscription) {
        PriorityGroup group = getOrCreateGroup(subscription.priority());
        group.memberCount--;
        backPressured.remove(subscription);
        if (subscription.isInRotation) {
            group.rotation.remove(subscription);
            subscription.isInRotation = false;
        }
        if (group.memberCount == 0) {
            groups.remove(group);
        }
    }

    /** Adds the consumer to the end of the rotation if it can take a delivery and is not already in it. */
    void activate(SubscriptionState subscription) {
        if (!subscription.isInRotation && subscription.canTake()) {
            subscription.isInRotation = true;
            getOrCreateGroup(subscription.priority()).rotation.addLast(subscription);
        } else if (!subscription.isInRotation) {
            trackIfBackPressured(subscription);
        }
    }

    /** Whether any consumer can take a delivery now. */
    boolean hasNext() {
        for (int i = 0; i < groups.size(); i++) {
            ArrayDeque<SubscriptionState> rotation = groups.get(i).rotation;
            SubscriptionState first = rotation.peekFirst();
            while (first != null) {
                if (first.canTake()) {
                    return true;
                }
                rotation.removeFirst();
                first.isInRotation = false;
                trackIfBackPressured(first);
                first = rotation.peekFirst();
            }
        }
        return false;
    }

    /** Returns how many messages the consumers could take now, up to the given limit. */
    int capacity(int limit) {
        int capacity = 0;
        for (PriorityGroup group : groups) {
            for (SubscriptionState subscription : group.rotation) {
                capacity += subscription.capacity();
                if (capacity >= limit) {
                    return limit;
                }
            }
        }
        return capacity;
    }

    private void trackIfBackPressured(SubscriptionState subscription) {
        if (subscription.credit(true) > 0) {
            backPressured.add(subscription);
        }
    }

    /** Returns the sum of the consumers' {@linkplain SubscriptionState#credit credit}, up to the given limit. */
    long credit(long limit, boolean includesUnlimited) {
        long credit = 0;
        for (int i = 0; i < groups.size(); i++) {
            for (Iterator<SubscriptionState> it = groups.get(i).rotation.iterator(); it.hasNext() && credit < limit; ) {
                credit += it.next().credit(includesUnlimited);
            }
        }
        for (Iterator<SubscriptionState> it = backPressured.iterator(); it.hasNext() && credit < limit; ) {
            SubscriptionState subscription = it.next();
            if (subscription.isInRotation || subscription.credit(true) == 0) {
                it.remove();
            } else {
                credit += subscription.credit(includesUnlimited);
            }
        }
        return Math.min(credit, limit);
    }

    /** Whether any consumer has credit, and reads its socket. */
    boolean hasReadyClient() {
        return hasNext()
                || (!backPressured.isEmpty()
                        && backPressured.stream()
                                .anyMatch(consumer -> consumer.credit(true) > 0 && consumer.isClientReading()));
    }

    /** Removes the next consumer from the rotation. Returns null if no consumer can take a delivery. */
    @Nullable
    SubscriptionState next() {
        if (!hasNext()) {
            return null;
        }
        for (int i = 0; i < groups.size(); i++) {
            SubscriptionState first = groups.get(i).rotation.pollFirst();
            if (first != null) {
                first.isInRotation = false;
                return first;
            }
        }
        return null;
    }

    private PriorityGroup getOrCreateGroup(int priority) {
        int index = 0;
        while (index < groups.size() && groups.get(index).priority > priority) {
            index++;
        }
        if (index < groups.size() && groups.get(index).priority == priority) {
            return groups.get(index);
        }
        PriorityGroup group = new PriorityGroup(priority);
        groups.add(index, group);
        return group;
    }
}

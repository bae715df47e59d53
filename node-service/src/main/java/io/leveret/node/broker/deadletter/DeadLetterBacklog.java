package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.IdQueue;
import io.leveret.node.broker.message.MessageId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a queue's dead letters to send next. New ones leave in the order in which they were added. One that
 * a target cannot take is <em>parked</em> in a group with those that wait for the same targets, so that it blocks no
 * others. A group resumes in id order when one of its targets has capacity. Unroutable ones form the group without
 * targets.
 *
 * <p>Deterministic; owned by the queue's executor. Holds only ids.
 */
final class DeadLetterBacklog {

    private final IdQueue newIds = new IdQueue();
    private final IdBitmap resentIds = new IdBitmap();
    private final Map<Set<TargetQueue>, ParkedGroup> groups = new LinkedHashMap<>();

    /** The groups that may have something to send, in round-robin order. */
    private final Set<ParkedGroup> runnable = new LinkedHashSet<>();

    private boolean needsRefresh;
    private boolean prefersNew;

    void add(MessageId id) {
        newIds.add(id);
    }

    long newCount() {
        return newIds.size();
    }

    /** Returns the next dead letter, alternating between new and parked ones. {@link #onLoaded} must follow. */
    @Nullable
    SendAttempt poll() {
        prefersNew = !prefersNew;
        SendAttempt next = prefersNew ? pollNew() : pollParked();
        if (next == null) {
            next = prefersNew ? pollParked() : pollNew();
        }
        if (next != null) {
            next.isResent = resentIds.remove(next.id);
        }
        return next;
    }

    private @Nullable SendAttempt pollNew() {
        MessageId id = newIds.poll();
        return id == null ? null : new SendAttempt(id, null, false);
    }

    private @Nullable SendAttempt pollParked() {
        if (needsRefresh) {
            refresh();
        }
        while (!runnable.isEmpty()) {
            ParkedGroup group = runnable.iterator().next();
            runnable.remove(group);
            boolean hasCapacity = group.hasCapacity();
            MessageId id = hasCapacity ? group.pollFirst() : group.pollSweep();
            if (id != null) {
                runnable.add(group);
                return new SendAttempt(id, group, hasCapacity);
            }
        }
        return null;
    }

    boolean isBlocked(MessageId id) {
        return groups.values().stream().anyMatch(group -> group.isBlocked(id));
    }

    private void refresh() {
        needsRefresh = false;
        groups.values().stream().filter(ParkedGroup::hasWork).forEach(runnable::add);
    }

    /** Called when a polled dead letter is about to be routed, or cannot be. */
    void onLoaded(SendAttempt attempt) {
        if (attempt.group != null) {
            attempt.group.onLoaded(!attempt.isFirstInLine, attempt.bytes);
            runnable.add(attempt.group);
        }
    }

    /** Parks a dead letter until one of its remaining targets has capacity, or the definitions change. */
    ParkedGroup park(SendAttempt attempt) {
        ParkedGroup group = groups.computeIfAbsent(attempt.remaining(), ParkedGroup::new);
        if (!group.add(attempt.id)) {
            attempt.clearRemaining(); // a move has taken it and given it back, so it was added twice
        }
        if (attempt.isResent) {
            resentIds.add(attempt.id);
        }
        runnable.add(group);
        return group;
    }

    /** Parks a dead letter that could not be read or routed, until the next sweep. */
    void retryLater(SendAttempt attempt) {
        attempt.clearRemaining();
        park(attempt).requestSweep();
    }

    /** Called when a target may have gained capacity. */
    void onCapacityChanged() {
        needsRefresh = true;
    }

    void onDefinitionsChanged() {
        groups.values().forEach(ParkedGroup::requestSweep);
    }

    /** Whether any dead letters wait for a change of the definitions, rather than for a target. */
    boolean hasUnroutable() {
        return groups.containsKey(Set.<TargetQueue>of());
    }

    boolean hasParked() {
        return !groups.isEmpty();
    }

    /** Starts the sweeps that are due. Returns whether any group has something to send. */
    boolean tick() {
        groups.values().removeIf(ParkedGroup::isEmpty);
        groups.values().forEach(ParkedGroup::tick);
        refresh();
        return !runnable.isEmpty();
    }
}

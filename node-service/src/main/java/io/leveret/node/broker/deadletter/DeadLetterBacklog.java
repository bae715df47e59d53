package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.IdQueue;
import io.leveret.node.broker.message.MessageId;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a queue's dead letters to load next. New ones leave in the order in which they were added. One that
 * a target cannot take is <em>parked</em> in that target's {@link WaitingList}, so that it blocks no other target.
 * Unroutable ones have a list of their own.
 *
 * <p>Deterministic; owned by the queue's executor. Holds only ids.
 */
final class DeadLetterBacklog {

    private final IdQueue newIds = new IdQueue();

    /** Counts the lists that contain each id, since there may be thousands of lists. */
    private final IdMultiset parkedIds = new IdMultiset();

    private final WaitingList unroutable = new WaitingList(() -> 0);

    /** Includes each list that is not empty. */
    private final Set<WaitingList> lists = new LinkedHashSet<>();

    /** The lists that may have something to load, in round-robin order. */
    private final Set<WaitingList> runnable = new LinkedHashSet<>();

    private boolean prefersNew;

    void add(MessageId id) {
        newIds.add(id);
    }

    long newCount() {
        return newIds.size();
    }

    /** Returns the next dead letter, alternating between new and parked ones. {@link #onRouted} must follow. */
    @Nullable
    SendAttempt poll() {
        prefersNew = !prefersNew;
        SendAttempt next = prefersNew ? pollNew() : pollParked();
        if (next == null) {
            next = prefersNew ? pollParked() : pollNew();
        }
        return next;
    }

    private @Nullable SendAttempt pollNew() {
        MessageId id = newIds.poll();
        return id == null ? null : new SendAttempt(id, null, false);
    }

    /** A list keeps its turn for a whole read, which then also serves the other lists with the same dead letters. */
    private @Nullable SendAttempt pollParked() {
        while (!runnable.isEmpty()) {
            WaitingList list = runnable.iterator().next();
            MessageId toSend = list.nextToSend();
            MessageId id = toSend == null ? list.nextToSweep() : toSend;
            if (id != null) {
                return new SendAttempt(id, list, toSend == null);
            }
            runnable.remove(list);
        }
        return null;
    }

    /** Called when a polled dead letter has been routed, or cannot be. Detaches it from its list. Idempotent. */
    void onRouted(SendAttempt attempt) {
        WaitingList list = attempt.list;
        if (list == null) {
            return;
        }
        attempt.list = null;
        if (attempt.isSweep) {
            list.onSwept(attempt.bytes);
        } else {
            list.onRouted(attempt.id);
        }
        runnable.remove(list);
        runnable.add(list);
    }

    boolean isParked(MessageId id) {
        return listCount(id) > 0;
    }

    /** Returns the number of lists in which the dead letter waits. */
    int listCount(MessageId id) {
        return parkedIds.count(id);
    }

    /** Parks a dead letter until the list's target has capacity, or the definitions change. */
    void park(MessageId id, WaitingList list) {
        if (list.add(id)) {
            parkedIds.add(id);
            lists.add(list);
            runnable.add(list);
        }
    }

    /** Parks a dead letter until a sweep routes it again. */
    void parkUnroutable(MessageId id) {
        park(id, unroutable);
    }

    /** Parks a dead letter that could not be read or routed, until the next sweep. */
    void retryLater(MessageId id) {
        unpark(id);
        parkUnroutable(id);
        unroutable.requestSweep();
    }

    void unpark(MessageId id, WaitingList list) {
        if (list.remove(id)) {
            parkedIds.remove(id);
        }
    }

    /** Removes a dead letter from all lists. */
    void unpark(MessageId id) {
        for (Iterator<WaitingList> each = lists.iterator(); isParked(id); ) {
            unpark(id, each.next());
        }
    }

    /** Called when the list's target may have gained capacity. */
    void onCapacityChanged(WaitingList list) {
        runnable.add(list);
    }

    void onDefinitionsChanged() {
        lists.forEach(WaitingList::requestSweep);
    }

    /** Whether any dead letters wait for a change of the definitions, rather than for a target. */
    boolean hasUnroutable() {
        return !unroutable.isEmpty();
    }

    boolean hasParked() {
        return !lists.isEmpty();
    }

    /** Starts the sweeps that are due. Returns whether any list has something to load. */
    boolean tick() {
        lists.stream().filter(WaitingList::isEmpty).forEach(WaitingList::resetSweep);
        lists.removeIf(WaitingList::isEmpty);
        lists.forEach(WaitingList::tick);
        lists.stream().filter(WaitingList::hasWork).forEach(runnable::add);
        return !runnable.isEmpty();
    }
}

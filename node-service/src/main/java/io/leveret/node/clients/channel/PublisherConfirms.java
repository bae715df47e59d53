package io.leveret.node.clients.channel;

import io.leveret.node.broker.vhost.PublishMemory.Charge;
import io.leveret.node.clients.PublishWindow;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Turns the answers of queues into the publisher confirms of one channel. Pure.
 *
 * <p>Every publish has a number 1, 2, 3 …, in confirm mode or not. It is <em>open</em> while it is routed,
 * <em>waits</em> for one answer of each queue, then is <em>answered</em>. A single refusal makes the confirm a nack.
 * The first publish after {@link #select} has delivery tag 1.
 *
 * <p>Confirms are sent at the end of a batch ({@link #collect}). The answered publishes before the first one that waits
 * are confirmed with {@code multiple}, once for each range of acks or nacks. The publishes after it are confirmed one
 * by one, so that a slow queue does not delay the confirms of others.
 *
 * <p>Bound: the connection's {@link PublishWindow}, which stops reading. The ring grows to the number of publishes on
 * their way.
 */
final class PublisherConfirms {
    private static final int CAPACITY_MIN = 64;
    /** Marks a publish that is not routed yet: larger than the number of queues that a message can reach. */
    private static final int OPEN = 1 << 24;

    private static final byte REFUSED = 1;
    private static final byte EMITTED = 2;

    private final PublishWindow window;
    private int[] left = new int[CAPACITY_MIN];
    private @Nullable Charge[] charges = new Charge[CAPACITY_MIN];
    private byte[] flags = new byte[CAPACITY_MIN];
    /** The lowest number that is not answered, or is answered and not collected yet. */
    private long first = 1;

    private long next = 1;
    private int waiting;
    /** Lower numbers have moved to the stalled part of the pool. */
    private long nextUnstalled = 1;

    private boolean isAbandoned;
    private boolean isSelected;
    /** The number of the publish before the one with delivery tag 1. */
    private long tagBase;

    private long[] early = new long[CAPACITY_MIN];
    private int earlyCount;

    PublisherConfirms(PublishWindow window) {
        this.window = window;
    }

    /** Enters confirm mode with the next publish. Does nothing when the channel is in confirm mode already. */
    void select() {
        if (!isSelected) {
            isSelected = true;
            tagBase = next - 1;
        }
    }

    boolean isSelected() {
        return isSelected;
    }

    /** The number that the next publish gets. */
    long nextNumber() {
        return next;
    }

    /** Starts a publish that was added to the window. @return its number */
    long open(Charge charge) {
        if (next - first == left.length) {
            grow();
        }
        int slot = slot(next);
        left[slot] = OPEN;
        charges[slot] = charge;
        flags[slot] = 0;
        waiting++;
        return next++;
    }

    /** The publish was passed to this many queues. Some of them may have answered already. */
    void routed(long number, int queues) {
        int slot = slot(number);
        left[slot] += queues - OPEN;
        if (left[slot] == 0) {
            answeredAll(number, slot);
        }
    }

    /** The answer of one queue. */
    void answered(long number, boolean isConfirmed) {
        if (number < first || number >= next || left[slot(number)] == 0) {
            throw new IllegalStateException("publish " + number + " has all its answers");
        }
        int slot = slot(number);
        if (!isConfirmed) {
            flags[slot] |= REFUSED;
        }
        left[slot]--;
        if (left[slot] == 0) {
            answeredAll(number, slot);
        } else if (isAbandoned) {
            charge(slot).releaseCopy();
        } else {
            window.removeCopy(charge(slot));
        }
    }

    /**
     * Moves the memory of the waiting publishes out of the way of other publishers. Stops at the first that does not fit, which
     * the next call retries.
     *
     * @return false if none is new
     */
    boolean moveToStalled() {
        long from = Math.max(first, nextUnstalled);
        for (nextUnstalled = from; nextUnstalled < next; nextUnstalled++) {
            Charge charge = charges[slot(nextUnstalled)];
            if (charge != null && !charge.moveToStalled()) {
                break;
            }
        }
        return from < nextUnstalled;
    }

    private Charge charge(int slot) {
        return Objects.requireNonNull(charges[slot]);
    }

    /** Sends the confirms that are due. @return how many publishes they confirm */
    int collect(Sink sink) {
        int covered = collectInOrder(sink);
        for (int i = 0; i < earlyCount; i++) {
            long number = early[i];
            int slot = slot(number);
            if (number >= first && (flags[slot] & EMITTED) == 0) {
                flags[slot] |= EMITTED;
                sink.confirm(number - tagBase, false, (flags[slot] & REFUSED) == 0);
                covered++;
            }
        }
        earlyCount = 0;
        return covered;
    }

    /** The number of publishes that wait for an answer. */
    int waiting() {
        return waiting;
    }

    /**
     * The channel has closed: its publishes no longer count for the connection. {@link #answered} must still be called
     * for them.
     */
    void abandon() {
        isAbandoned = true;
        for (long number = first; number < next; number++) {
            Charge charge = charges[slot(number)];
            if (charge != null) {
                window.remove(charge);
            }
        }
        waiting = 0;
    }

    private int collectInOrder(Sink sink) {
        int covered = 0;
        int run = 0;
        long runLast = 0;
        int runOutcome = 0;
        for (; first < next && left[slot(first)] == 0; first++) {
            int flag = flags[slot(first)];
            if (!isSelected || first <= tagBase || (flag & EMITTED) != 0) {
                continue;
            }
            if (run > 0 && (flag & REFUSED) != runOutcome) {
                sink.confirm(runLast - tagBase, run > 1, runOutcome == 0);
                covered += run;
                run = 0;
            }
            run++;
            runLast = first;
            runOutcome = flag & REFUSED;
        }
        if (run > 0) {
            sink.confirm(runLast - tagBase, run > 1, runOutcome == 0);
        }
        return covered + run;
    }

    private void answeredAll(long number, int slot) {
        Charge charge = charge(slot);
        charges[slot] = null;
        charge.release();
        if (isAbandoned) {
            return;
        }
        waiting--;
        window.remove(charge);
        if (number != first && isSelected && number > tagBase) {
            if (earlyCount == early.length) {
                early = Arrays.copyOf(early, earlyCount * 2);
            }
            early[earlyCount++] = number;
        }
    }

    private int slot(long number) {
        return (int) number & (left.length - 1);
    }

    private void grow() {
        int[] oldLeft = left;
        @Nullable Charge[] oldCharges = charges;
        byte[] oldFlags = flags;
        int oldMask = oldLeft.length - 1;
        left = new int[oldLeft.length * 2];
        charges = new Charge[left.length];
        flags = new byte[left.length];
        for (long number = first; number < next; number++) {
            int from = (int) number & oldMask;
            left[slot(number)] = oldLeft[from];
            charges[slot(number)] = oldCharges[from];
            flags[slot(number)] = oldFlags[from];
        }
    }

    /** Receives the confirms. */
    @FunctionalInterface
    interface Sink {
        /** @param isMultiple whether the confirm is for all publishes up to this tag that have had none */
        void confirm(long deliveryTag, boolean isMultiple, boolean isConfirmed);
    }
}

package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.PublishOutcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The publishes that are waiting for an event to be committed, in log order. Consecutive confirms for a channel are
 * coalesced into one range. Holds one entry per unconfirmed publish. Owned by the queue's executor.
 */
final class PendingConfirms {
    private static final int INITIAL_CAPACITY = 2;

    private long[] epochs = new long[INITIAL_CAPACITY];
    private long[] indexes = new long[INITIAL_CAPACITY];
    private @Nullable OriginChannel[] channels = new OriginChannel[INITIAL_CAPACITY];
    private long[] numbers = new long[INITIAL_CAPACITY];
    private long[] previousNumbers = new long[INITIAL_CAPACITY];
    private int head;
    private int count;
    private final List<OriginChannel> channelsToFlush = new ArrayList<>();

    boolean isEmpty() {
        return count == 0;
    }

    /**
     * Adds a publish to be confirmed once {@code awaitedEvent} is committed. Events must be added in log order.
     * {@code previous} is the channel's preceding publish number, since only adjacent confirms can be coalesced.
     */
    void add(MessageId awaitedEvent, OriginChannel channel, long number, long previous) {
        if (count == epochs.length) {
            grow();
        }
        int slot = (head + count++) & (epochs.length - 1);
        epochs[slot] = awaitedEvent.epoch();
        indexes[slot] = awaitedEvent.index();
        channels[slot] = channel;
        numbers[slot] = number;
        previousNumbers[slot] = previous;
    }

    /** Confirms or nacks the publishes that are waiting for events up to and including {@code upTo}. */
    void completeUpTo(MessageId upTo, PublishOutcome outcome, LeaderOutput output) {
        long epoch = upTo.epoch();
        long index = upTo.index();
        while (count > 0 && (epochs[head] < epoch || (epochs[head] == epoch && indexes[head] <= index))) {
            OriginChannel channel = channels[head];
            if (channel != null) {
                coalesce(channel, numbers[head], previousNumbers[head], outcome, output);
            }
            channels[head] = null;
            head = (head + 1) & (epochs.length - 1);
            count--;
        }
        for (OriginChannel channel : channelsToFlush) {
            output.sendResult(channel.key, channel.confirmFrom, channel.confirmTo, outcome);
            channel.confirmTo = 0;
        }
        channelsToFlush.clear();
    }

    private void coalesce(
            OriginChannel channel, long number, long previous, PublishOutcome outcome, LeaderOutput output) {
        if (channel.confirmTo == 0) {
            channelsToFlush.add(channel);
            channel.confirmFrom = number;
        } else if (channel.confirmTo != previous) {
            output.sendResult(channel.key, channel.confirmFrom, channel.confirmTo, outcome);
            channel.confirmFrom = number;
        }
        channel.confirmTo = number;
    }

    private void grow() {
        epochs = growRing(epochs);
        indexes = growRing(indexes);
        numbers = growRing(numbers);
        previousNumbers = growRing(previousNumbers);
        int headLength = channels.length - head;
        @Nullable OriginChannel[] larger = Arrays.copyOfRange(channels, head, head + 2 * channels.length);
        System.arraycopy(channels, 0, larger, headLength, head);
        Arrays.fill(larger, channels.length, larger.length, null);
        channels = larger;
        head = 0;
    }

    private long[] growRing(long[] ring) {
        long[] larger = new long[2 * ring.length];
        int headLength = ring.length - head;
        System.arraycopy(ring, head, larger, 0, headLength);
        System.arraycopy(ring, 0, larger, headLength, head);
        return larger;
    }
}

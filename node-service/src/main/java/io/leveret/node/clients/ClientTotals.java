package io.leveret.node.clients;

import io.leveret.node.broker.auth.LoginAttempts;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Cumulative counters for all clients of this node since its broker started. They never decrease, even when a channel
 * closes. Channels and connections keep their own counters, and add the increments when they are read or closed, so the
 * message path touches no memory shared between event loops. Thread-safe.
 */
public final class ClientTotals {
    /** The available counters. They count messages, unless the name says otherwise. */
    public enum Total {
        PUBLISHED,
        PUBLISHED_FOR_CONFIRM,
        ROUTED,
        CONFIRMED,
        RETURNED,
        DROPPED,
        DELIVERED,
        DELIVERED_NO_ACK,
        GETS,
        GETS_NO_ACK,
        EMPTY_GETS,
        ACKED,
        REDELIVERED,
        RECEIVED_BYTES,
        RECEIVED_FRAMES,
        SENT_BYTES,
        SENT_FRAMES
    }

    private static final int TOTAL_COUNT = Total.values().length;

    /** Has AMQP's counters, and those that are not kept per protocol. */
    private final AtomicLongArray defaultSums = new AtomicLongArray(TOTAL_COUNT);

    private final Map<String, AtomicLongArray> byProtocol =
            new ConcurrentHashMap<>(Map.of(LoginAttempts.AMQP, defaultSums));

    ClientTotals() {}

    /** Returns a total. It is up to date as of the last time that connection and channel statistics were read. */
    public long get(Total total) {
        return byProtocol.keySet().stream()
                .mapToLong(protocol -> get(protocol, total))
                .sum();
    }

    /** Returns a protocol's part of a message counter. */
    public long get(String protocol, Total total) {
        AtomicLongArray sums = byProtocol.get(protocol);
        return sums == null ? 0 : sums.get(total.ordinal());
    }

    /** Returns the metric labels of AMQP, and of the other protocols that have been used. */
    public List<String> protocols() {
        return List.copyOf(byProtocol.keySet());
    }

    /** Counts a publish that did not come through a channel. */
    void recordPublish(int queueCount) {
        defaultSums.incrementAndGet(Total.PUBLISHED.ordinal());
        defaultSums.addAndGet(Total.ROUTED.ordinal(), queueCount);
    }

    Contribution newContribution() {
        return new Contribution(defaultSums);
    }

    Contribution newContribution(String protocol) {
        return new Contribution(byProtocol.computeIfAbsent(protocol, key -> new AtomicLongArray(TOTAL_COUNT)));
    }

    /** Tracks what one channel or connection has already added to the totals. Used on its event loop. */
    static final class Contribution {
        private final long[] added = new long[TOTAL_COUNT];
        private final AtomicLongArray sums;

        private Contribution(AtomicLongArray sums) {
            this.sums = sums;
        }

        void update(ChannelStatistics.Counters channel) {
            update(Total.PUBLISHED, channel.published());
            update(Total.PUBLISHED_FOR_CONFIRM, channel.publishedForConfirm());
            update(Total.ROUTED, channel.routed());
            update(Total.CONFIRMED, channel.confirmed());
            update(Total.RETURNED, channel.returnedUnroutable());
            update(Total.DROPPED, channel.droppedUnroutable());
            update(Total.DELIVERED, channel.delivered());
            update(Total.DELIVERED_NO_ACK, channel.deliveredNoAck());
            update(Total.GETS, channel.gets());
            update(Total.GETS_NO_ACK, channel.getsNoAck());
            update(Total.EMPTY_GETS, channel.emptyGets());
            update(Total.ACKED, channel.acked());
            update(Total.REDELIVERED, channel.redelivered());
        }

        void update(ConnectionStatistics connection) {
            update(Total.RECEIVED_BYTES, connection.receivedBytes());
            update(Total.RECEIVED_FRAMES, connection.receivedFrames());
            update(Total.SENT_BYTES, connection.sentBytes());
            update(Total.SENT_FRAMES, connection.sentFrames());
        }

        private void update(Total total, long count) {
            int index = total.ordinal();
            if (count > added[index]) {
                sums.addAndGet(index, count - added[index]);
                added[index] = count;
            }
        }
    }
}

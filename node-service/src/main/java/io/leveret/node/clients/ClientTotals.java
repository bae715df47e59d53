package io.leveret.node.clients;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * What all clients of this node have done since its broker started. The sums never fall, also when a channel closes.
 * Channels and connections count by themselves, and add their growth here when they are read and when they close. So no
 * message of a channel touches memory that event loops share. Any thread.
 */
public final class ClientTotals {
    /** What is counted: messages, unless the name says otherwise. */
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

    private final AtomicLongArray sums = new AtomicLongArray(Total.values().length);

    ClientTotals() {}

    /** The sum, with all that {@link ConnectionRegistry#connections} and {@link ConnectionRegistry#channels} have shown. */
    public long get(Total total) {
        return sums.get(total.ordinal());
    }

    /** A publish without a channel. */
    void recordPublish(int queueCount) {
        sums.incrementAndGet(Total.PUBLISHED.ordinal());
        sums.addAndGet(Total.ROUTED.ordinal(), queueCount);
    }

    Contribution newContribution() {
        return new Contribution();
    }

    /** The part of one channel or connection in the sums. Used on its event loop. */
    final class Contribution {
        private final long[] added = new long[sums.length()];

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

package io.leveret.node.clients;

/** Counts what one channel has taken from one queue. Used on the connection's event loop. */
final class DeliveryCounts {
    long delivered;
    long deliveredNoAck;
    long got;
    long gotNoAck;
    long gotEmpty;
    long acked;
    long redelivered;

    void add(DeliveryCounts other) {
        delivered += other.delivered;
        deliveredNoAck += other.deliveredNoAck;
        got += other.got;
        gotNoAck += other.gotNoAck;
        gotEmpty += other.gotEmpty;
        acked += other.acked;
        redelivered += other.redelivered;
    }

    ChannelStatistics.Deliveries snapshot(String queue) {
        return new ChannelStatistics.Deliveries(
                queue, delivered, deliveredNoAck, got, gotNoAck, gotEmpty, acked, redelivered);
    }
}

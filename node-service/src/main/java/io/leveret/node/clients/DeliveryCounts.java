package io.leveret.node.clients;

/** Counts what one channel has taken from one queue. Used on the connection's event loop. */
public final class DeliveryCounts {
    public long delivered;
    public long deliveredNoAck;
    public long got;
    public long gotNoAck;
    public long gotEmpty;
    public long acked;
    public long redelivered;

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

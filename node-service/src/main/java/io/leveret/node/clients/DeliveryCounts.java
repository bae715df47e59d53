package io.leveret.node.clients;

/** Counts one channel's deliveries from one queue. Used on the connection's event loop. */
public final class DeliveryCounts {
    public long delivered;
    public long deliveredNoAck;
    public long gets;
    public long getsNoAck;
    public long emptyGets;
    public long acked;
    public long redelivered;

    void add(DeliveryCounts other) {
        delivered += other.delivered;
        deliveredNoAck += other.deliveredNoAck;
        gets += other.gets;
        getsNoAck += other.getsNoAck;
        emptyGets += other.emptyGets;
        acked += other.acked;
        redelivered += other.redelivered;
    }

    ChannelStatistics.Deliveries snapshot(String queue) {
        return new ChannelStatistics.Deliveries(
                queue, delivered, deliveredNoAck, gets, getsNoAck, emptyGets, acked, redelivered);
    }
}

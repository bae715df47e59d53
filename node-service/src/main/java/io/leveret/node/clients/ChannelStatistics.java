package io.leveret.node.clients;

import io.leveret.model.QueueName;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a channel's statistics.
 *
 * @param name the connection's name, followed by the channel number in parentheses
 * @param clientName the name that the client gave its connection, or null
 * @param uncommitted publishes buffered in the open transaction
 * @param uncommittedAcks settlements buffered in the open transaction
 * @param idleSinceMillis the wall-clock time of the channel's last command
 */
public record ChannelStatistics(
        String name,
        String connectionName,
        @Nullable String clientName,
        String protocolLabel,
        int number,
        String vhost,
        String user,
        String peerHost,
        int peerPort,
        String state,
        long idleSinceMillis,
        int unacked,
        int unconfirmed,
        int uncommitted,
        int uncommittedAcks,
        int prefetch,
        int globalPrefetch,
        boolean isTransactional,
        boolean isConfirm,
        Counters counters,
        List<Exchange> exchanges,
        List<QueuePublishes> queuePublishes,
        List<Deliveries> deliveries,
        List<Consumer> consumers) {

    /** The counters of the channel since it was opened. */
    public record Counters(
            long published,
            long publishedForConfirm,
            long routed,
            long confirmed,
            long returnedUnroutable,
            long droppedUnroutable,
            long delivered,
            long deliveredNoAck,
            long gets,
            long getsNoAck,
            long emptyGets,
            long acked,
            long redelivered) {}

    /** The channel's publish counts for one exchange. {@code publishOut} counts the copies that queues received. */
    public record Exchange(String exchange, long publishIn, long publishOut, long returned, long dropped) {}

    /** The number of the channel's publishes that reached one queue through one exchange. */
    public record QueuePublishes(String exchange, String queue, long count) {}

    /** The channel's delivery counts for one queue. */
    public record Deliveries(
            String queue,
            long delivered,
            long deliveredNoAck,
            long gets,
            long getsNoAck,
            long emptyGets,
            long acked,
            long redelivered) {}

    /** A consumer of the channel. Whether it is active is reported in the queue's statistics, under the same id. */
    public record Consumer(
            String consumerId,
            String consumerTag,
            QueueName queue,
            boolean isNoAck,
            boolean isExclusive,
            int prefetch,
            Map<String, @Nullable Object> arguments,
            long timeoutMillis) {}
}

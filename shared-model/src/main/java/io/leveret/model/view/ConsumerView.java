package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A consumer.
 *
 * @param tag identifies the consumer within its channel
 * @param queue the queue that it consumes from
 * @param channel its channel
 * @param isAckRequired whether it acknowledges manually
 * @param isExclusive whether it excludes other consumers from the queue
 * @param isActive whether it gets deliveries, rather than standing by for a single active consumer
 * @param activityStatus {@code up}, {@code single_active}, {@code waiting} or {@code suspected_down}
 * @param prefetch its limit of unacknowledged deliveries; 0 for none
 * @param arguments the arguments of {@code basic.consume}
 * @param timeoutMillis how many milliseconds a delivery may stay unsettled; 0 for no limit, and absent from nodes
 *     before 1.0.0
 * @param unacked the deliveries that it has not settled; like the following fields, absent if the queue's leader is
 *     unavailable or runs a release before 1.2.0
 * @param lastAckSeconds the time since its last ack; absent if it has sent none to the current leader
 * @param heldSeconds how long it has held messages without settling any; absent if it holds none
 * @param isStuck true if it has held messages for too long without settling any, and otherwise absent
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ConsumerView(
        @JsonProperty("consumer_tag") String tag,
        QueueReference queue,
        @JsonProperty("channel_details") ChannelReference channel,
        @JsonProperty("ack_required") boolean isAckRequired,
        @JsonProperty("exclusive") boolean isExclusive,
        @JsonProperty("active") boolean isActive,
        @JsonProperty("activity_status") String activityStatus,
        @JsonProperty("prefetch_count") int prefetch,
        Map<String, Object> arguments,
        @JsonProperty("consumer_timeout") @Nullable Long timeoutMillis,
        @JsonProperty("messages_unacknowledged") @Nullable Long unacked,
        @JsonProperty("seconds_since_last_ack") @Nullable Long lastAckSeconds,
        @JsonProperty("seconds_without_ack") @Nullable Long heldSeconds,
        @JsonProperty("stuck") @Nullable Boolean isStuck) {

    /** Creates a view without the fields that release 1.1.0 lacks. */
    public ConsumerView(
            String tag,
            QueueReference queue,
            ChannelReference channel,
            boolean isAckRequired,
            boolean isExclusive,
            boolean isActive,
            String activityStatus,
            int prefetch,
            Map<String, Object> arguments,
            @Nullable Long timeoutMillis) {
        this(
                tag,
                queue,
                channel,
                isAckRequired,
                isExclusive,
                isActive,
                activityStatus,
                prefetch,
                arguments,
                timeoutMillis,
                null,
                null,
                null,
                null);
    }

    /**
     * Identifies a queue.
     *
     * @param name the queue's name
     * @param vhost the name of the vhost
     */
    public record QueueReference(String name, String vhost) {}

    /**
     * Identifies a channel and its client.
     *
     * @param name the channel's name
     * @param number the channel number
     * @param node the node that the client is connected to
     * @param user the connection's user
     * @param connectionName the connection's name, which consists of its addresses
     * @param peerHost the client's address
     * @param peerPort the client's port
     * @param clientName the name that the client gave its connection, if any
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ChannelReference(
            String name,
            int number,
            String node,
            String user,
            @JsonProperty("connection_name") String connectionName,
            @JsonProperty("peer_host") String peerHost,
            @JsonProperty("peer_port") int peerPort,
            @JsonProperty("user_provided_name") @Nullable String clientName) {

        /** Creates a reference without the field that release 1.1.0 lacks. */
        public ChannelReference(
                String name,
                int number,
                String node,
                String user,
                String connectionName,
                String peerHost,
                int peerPort) {
            this(name, number, node, user, connectionName, peerHost, peerPort, null);
        }
    }
}

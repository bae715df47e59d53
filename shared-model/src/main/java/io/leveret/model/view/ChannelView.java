package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A channel of a client's connection.
 *
 * @param name the connection's name, followed by the channel number in parentheses
 * @param number the channel number
 * @param node the node that the client is connected to
 * @param vhost the name of the vhost
 * @param user the connection's user
 * @param openedBy the same as {@code user}
 * @param state {@code starting}, {@code running}, {@code flow} or {@code closing}
 * @param isConfirm whether publisher confirms are enabled
 * @param isTransactional whether it uses transactions
 * @param prefetch the prefetch limit of each new consumer; 0 for none
 * @param globalPrefetch the prefetch limit that its consumers share; 0 for none
 * @param consumers the number of consumers
 * @param unacked the number of unacknowledged deliveries
 * @param unconfirmed the number of publishes that are not yet confirmed
 * @param uncommitted the number of publishes in the open transaction
 * @param acksUncommitted the number of acks in the open transaction
 * @param connection the channel's connection
 * @param idleSince the time of the last use; absent while the channel is in use
 * @param pendingRaftCommands always 0, because queues are not replicated with Raft
 * @param messageStats message counters and their rates
 * @param consumerDetails its consumers; only in the response for a single channel
 * @param publishes the message counts by exchange; only in the response for a single channel or exchange
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ChannelView(
        String name,
        int number,
        String node,
        String vhost,
        String user,
        @JsonProperty("user_who_performed_action") String openedBy,
        String state,
        @JsonProperty("confirm") boolean isConfirm,
        @JsonProperty("transactional") boolean isTransactional,
        @JsonProperty("prefetch_count") int prefetch,
        @JsonProperty("global_prefetch_count") int globalPrefetch,
        @JsonProperty("consumer_count") int consumers,
        @JsonProperty("messages_unacknowledged") long unacked,
        @JsonProperty("messages_unconfirmed") long unconfirmed,
        @JsonProperty("messages_uncommitted") long uncommitted,
        @JsonProperty("acks_uncommitted") long acksUncommitted,
        @JsonProperty("connection_details") ConnectionReference connection,
        @JsonProperty("idle_since") @Nullable String idleSince,
        @JsonProperty("pending_raft_commands") int pendingRaftCommands,
        @JsonProperty("message_stats") @Nullable MessageStats messageStats,
        @JsonProperty("consumer_details") @Nullable List<ConsumerView> consumerDetails,
        @Nullable List<Publishing> publishes)
        implements Named {

    /**
     * The counters of publishes to one exchange.
     *
     * @param exchange the exchange that received them
     * @param stats message counters and their rates
     */
    public record Publishing(ExchangeReference exchange, MessageStats stats) {}

    /**
     * Identifies an exchange.
     *
     * @param name the exchange's name; empty for the default exchange
     * @param vhost the name of the vhost
     */
    public record ExchangeReference(String name, String vhost) {}
}

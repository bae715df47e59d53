package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A consumer.
 *
 * @param activityStatus {@code up}, {@code single_active}, {@code waiting} or {@code suspected_down}
 * @param timeoutMillis how long a delivery may stay unsettled; 0 for no limit, and absent from nodes before 1.0.0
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
        @JsonProperty("consumer_timeout") @Nullable Long timeoutMillis) {

    public record QueueReference(String name, String vhost) {}

    public record ChannelReference(
            String name,
            int number,
            String node,
            String user,
            @JsonProperty("connection_name") String connectionName,
            @JsonProperty("peer_host") String peerHost,
            @JsonProperty("peer_port") int peerPort) {}
}

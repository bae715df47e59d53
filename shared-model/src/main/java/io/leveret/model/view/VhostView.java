package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A vhost.
 *
 * @param name the vhost's name
 * @param description a description for people
 * @param tags free-form labels
 * @param defaultQueueType the type of queues that are declared without one, or {@code undefined}
 * @param metadata repeats the vhost's settings
 * @param isTracing whether the firehose tracer is on
 * @param clusterState the state of the vhost on each node, such as {@code running}
 * @param messages the number of messages in its queues
 * @param ready the number of messages that are ready for delivery
 * @param unacked the number of delivered messages that are not yet acknowledged
 * @param bytesReceived the bytes received from its connections
 * @param bytesSent the bytes sent to its connections
 * @param messageStats message counters and their rates
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record VhostView(
        String name,
        String description,
        List<String> tags,
        @JsonProperty("default_queue_type") String defaultQueueType,
        Metadata metadata,
        @JsonProperty("tracing") boolean isTracing,
        @JsonProperty("cluster_state") Map<String, String> clusterState,
        @Nullable Long messages,
        @JsonProperty("messages_details") @Nullable Rate messagesRate,
        @JsonProperty("messages_ready") @Nullable Long ready,
        @JsonProperty("messages_ready_details") @Nullable Rate readyRate,
        @JsonProperty("messages_unacknowledged") @Nullable Long unacked,

        @JsonProperty("messages_unacknowledged_details") @Nullable
        Rate unackedRate,

        @JsonProperty("recv_oct") @Nullable Long bytesReceived,
        @JsonProperty("recv_oct_details") @Nullable Rate bytesReceivedRate,
        @JsonProperty("send_oct") @Nullable Long bytesSent,
        @JsonProperty("send_oct_details") @Nullable Rate bytesSentRate,
        @JsonProperty("message_stats") @Nullable MessageStats messageStats)
        implements Named {

    @JsonProperty(value = "protected_from_deletion", access = JsonProperty.Access.READ_ONLY)
    public boolean isProtectedFromDeletion() {
        // A node of an early release sends no metadata.
        return metadata != null && Boolean.TRUE.equals(metadata.isProtected());
    }

    /**
     * Repeats vhost fields for clients that expect them under {@code metadata}.
     *
     * @param description a description for people
     * @param tags free-form labels
     * @param defaultQueueType the type of queues that are declared without one; absent if unset
     * @param isProtected whether it is protected from deletion; absent if unset
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Metadata(
            String description,
            List<String> tags,
            @JsonProperty("default_queue_type") @Nullable String defaultQueueType,

            @JsonProperty("protected_from_deletion") @Nullable
            Boolean isProtected) {
        public Metadata(String description, List<String> tags, @Nullable String defaultQueueType) {
            this(description, tags, defaultQueueType, null);
        }
    }
}

package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of a queue, collected by its leader. All are absent when the queue has no leader, or when the request
 * disables statistics.
 *
 * @param deadLettering unacknowledged messages that are being dead-lettered at least once; absent when there are none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueueFigures(
        @Nullable Long messages,
        @JsonProperty("messages_details") @Nullable Rate messagesRate,
        @JsonProperty("messages_ready") @Nullable Long ready,
        @JsonProperty("messages_ready_details") @Nullable Rate readyRate,
        @JsonProperty("messages_unacknowledged") @Nullable Long unacked,

        @JsonProperty("messages_unacknowledged_details") @Nullable
        Rate unackedRate,

        @JsonProperty("messages_persistent") @Nullable Long persistent,
        @JsonProperty("messages_dead_lettering") @Nullable Long deadLettering,
        @JsonProperty("messages_ram") @Nullable Long inMemory,
        @JsonProperty("messages_ready_ram") @Nullable Long readyInMemory,

        @JsonProperty("messages_unacknowledged_ram") @Nullable
        Long unackedInMemory,

        @JsonProperty("messages_paged_out") @Nullable Long pagedOut,
        @JsonProperty("message_bytes") @Nullable Long bytes,
        @JsonProperty("message_bytes_ready") @Nullable Long bytesReady,

        @JsonProperty("message_bytes_unacknowledged") @Nullable
        Long bytesUnacked,

        @JsonProperty("message_bytes_persistent") @Nullable Long bytesPersistent,
        @JsonProperty("message_bytes_ram") @Nullable Long bytesInMemory,
        @JsonProperty("message_bytes_paged_out") @Nullable Long bytesPagedOut,
        @Nullable Integer consumers,
        @JsonProperty("consumer_utilisation") @Nullable Double consumerUtilisation,
        @JsonProperty("consumer_capacity") @Nullable Double consumerCapacity,
        @Nullable Long memory) {

    /** Creates statistics that contain only the message counts. */
    public static QueueFigures of(OverviewView.QueueTotals totals) {
        return new QueueFigures(
                totals.messages(),
                totals.messagesRate(),
                totals.ready(),
                totals.readyRate(),
                totals.unacked(),
                totals.unackedRate(),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }
}

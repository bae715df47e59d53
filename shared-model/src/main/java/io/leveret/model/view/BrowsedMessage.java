package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message in the message browser.
 *
 * @param id identifies the message while it is in this queue, also after a leader change; opaque and safe in URLs
 * @param position the number of older messages in the queue
 * @param state one of {@link #STATES}
 * @param isRedelivered whether it may have been delivered before
 * @param deliveryCount how often consumers have returned it; 0 in a queue that does not count
 * @param dueAtMillis when a retrying or delayed message is due, in milliseconds since the epoch
 * @param expiresAtMillis when its TTL ends, in milliseconds since the epoch
 * @param payloadBytes the size of the whole body in bytes
 * @param content the message as published; absent if it cannot be read from disk
 * @param deadLetter why it was dead-lettered; absent for other messages
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BrowsedMessage(
        String id,
        long position,
        String state,
        @JsonProperty("redelivered") boolean isRedelivered,
        @JsonProperty("delivery_count") long deliveryCount,
        @JsonProperty("due_at") @Nullable Long dueAtMillis,
        @JsonProperty("expires_at") @Nullable Long expiresAtMillis,
        @JsonProperty("payload_bytes") long payloadBytes,
        TailedMessage.@Nullable Content content,
        @JsonProperty("dead_letter") @Nullable DeadLetterView deadLetter) {
    public static final String READY = "ready";
    public static final String UNACKED = "unacked";
    /** Returned by a consumer, and waiting for its next attempt. */
    public static final String RETRYING = "retrying";
    /** Held by a delayed-message exchange. */
    public static final String DELAYED = "delayed";

    public static final List<String> STATES = List.of(READY, UNACKED, RETRYING, DELAYED);

    /** A part of a body, in Base64. {@code size} is the length of the whole body in bytes. */
    public record BodyPart(long size, String data) {}
}

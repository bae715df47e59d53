package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A message that was discarded, or a publish that was declined. Its routing key and id are untrusted.
 *
 * @param timeMillis when it happened, in milliseconds since the epoch
 * @param reason the name of the counter that includes it, such as {@code expired}
 * @param exchange the exchange to which it was published; absent if the message was not read from disk
 * @param routingKey its routing key; absent if the message was not read from disk
 * @param messageId its {@code message_id} property; absent if it has none, or was not read from disk
 * @param cause the responsible setting; absent if there is none, or it is unknown
 * @param target the queue that refused the dead letter; only for {@code target_full}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DiscardView(
        @JsonProperty("time") long timeMillis,
        String reason,
        @Nullable String exchange,
        @JsonProperty("routing_key") @Nullable String routingKey,
        @JsonProperty("message_id") @Nullable String messageId,
        @Nullable DiscardCause cause,
        @Nullable String target) {

    /** Whether the message, or its dead letter, had no route to a queue. */
    public boolean hasReachedNoQueue() {
        return Stream.of(MessageOutcome.UNROUTABLE, MessageOutcome.RETURNED, MessageOutcome.TARGET_MISSING)
                .anyMatch(outcome -> outcome.word().equals(reason));
    }
}

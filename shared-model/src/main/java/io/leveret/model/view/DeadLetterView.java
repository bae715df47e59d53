package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why a message was dead-lettered, according to its {@code x-death} header. Publishers can set that header, so all
 * strings are untrusted.
 *
 * @param reason normally one of {@link #REASONS}
 * @param sourceQueue the queue that dead-lettered it
 * @param exchange the exchange to which the message had been published
 * @param routingKeys the routing keys that it had in the source queue
 * @param timeMillis when the source queue first dead-lettered it for this reason, in milliseconds since the epoch
 * @param count how often the source queue has dead-lettered it for this reason
 * @param attempts how often consumers have tried the message, or null if that is unknown
 * @param summary a phrase for people, such as {@code rejected in orders.paid 3 minutes ago, 5 attempts}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DeadLetterView(
        String reason,
        @JsonProperty("source_queue") String sourceQueue,
        @Nullable String exchange,
        @JsonProperty("routing_keys") List<String> routingKeys,
        @JsonProperty("time") @Nullable Long timeMillis,
        long count,
        @Nullable Long attempts,
        String summary) {
    public static final List<String> REASONS = List.of("rejected", "expired", "maxlen", "delivery_limit");
}

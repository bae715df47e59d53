package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One of the newest messages of a queue.
 *
 * @param id identifies the message across responses and leader changes
 * @param state {@code ready}, {@code unacked}, {@code retrying} or {@code gone}
 * @param payloadBytes the size of the whole body in bytes
 * @param content the message as published; absent if it is only on disk and was not loaded
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TailedMessage(
        String id,
        String state,
        @JsonProperty("payload_bytes") long payloadBytes,
        @Nullable Content content) {
    /**
     * A message as it was published.
     *
     * @param exchange the exchange to which it was published
     * @param routingKey the routing key with which it was published
     * @param properties the AMQP properties that are set, including {@code headers}
     * @param payload the body, which may be truncated
     * @param payloadEncoding {@code string} or {@code base64}
     * @param isCut whether the payload is truncated
     */
    public record Content(
            String exchange,
            @JsonProperty("routing_key") String routingKey,
            Map<String, Object> properties,
            String payload,
            @JsonProperty("payload_encoding") String payloadEncoding,
            @JsonProperty("truncated") boolean isCut) {}
}

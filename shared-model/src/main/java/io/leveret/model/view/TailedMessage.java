package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One of the newest messages of a queue.
 *
 * @param id stable across responses and leader changes
 * @param state {@code ready}, {@code unacked} or {@code gone}
 * @param content null if it is only on disk, and was not read
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TailedMessage(
        String id,
        String state,
        @JsonProperty("payload_bytes") long payloadBytes,
        @Nullable Content content) {
    /**
     * The message as it was published.
     *
     * @param payload the payload, which may be truncated
     * @param payloadEncoding {@code string} or {@code base64}
     */
    public record Content(
            String exchange,
            @JsonProperty("routing_key") String routingKey,
            Map<String, Object> properties,
            String payload,
            @JsonProperty("payload_encoding") String payloadEncoding,
            @JsonProperty("truncated") boolean isCut) {}
}

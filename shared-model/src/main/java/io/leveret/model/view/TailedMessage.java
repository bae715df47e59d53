package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One of the newest messages of a queue, in state {@code ready}, {@code unacked}, {@code retrying} or {@code gone}. Its
 * id is stable across responses and leader changes. {@code content} is null if the message is only on disk and was not
 * loaded.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TailedMessage(
        String id,
        String state,
        @JsonProperty("payload_bytes") long payloadBytes,
        @Nullable Content content) {
    /** The message as published. The payload may be truncated, and its encoding is {@code string} or {@code base64}. */
    public record Content(
            String exchange,
            @JsonProperty("routing_key") String routingKey,
            Map<String, Object> properties,
            String payload,
            @JsonProperty("payload_encoding") String payloadEncoding,
            @JsonProperty("truncated") boolean isCut) {}
}

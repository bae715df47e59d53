package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The retained MQTT message of a topic.
 *
 * @param topic the topic, as subscribers receive it
 * @param payload up to the first 256 bytes of the payload
 * @param payloadEncoding {@code string}, or {@code base64} if the payload is not UTF-8
 * @param payloadBytes the size of the whole payload in bytes
 * @param isTruncated whether the payload is longer than shown
 * @param expiresAt when the message expires, in milliseconds since the epoch; null if it does not
 */
public record RetainedView(
        String topic,
        String payload,
        @JsonProperty("payload_encoding") String payloadEncoding,
        @JsonProperty("payload_bytes") int payloadBytes,
        @JsonProperty("truncated") boolean isTruncated,
        @JsonProperty("expires_at") @Nullable Long expiresAt) {}

package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * A message returned by {@code POST …/get}.
 *
 * @param payloadBytes the size of the whole body in bytes
 * @param isRedelivered whether it may have been delivered before
 * @param exchange the exchange to which it was published
 * @param routingKey the routing key with which it was published
 * @param remaining ready messages left in the queue
 * @param properties an object with the properties that are set; an empty list when there are none
 * @param payload the body, which may be truncated
 * @param payloadEncoding {@code string} or {@code base64}
 */
public record FetchedMessage(
        @JsonProperty("payload_bytes") long payloadBytes,
        @JsonProperty("redelivered") boolean isRedelivered,
        String exchange,
        @JsonProperty("routing_key") String routingKey,
        @JsonProperty("message_count") long remaining,
        Object properties,
        String payload,
        @JsonProperty("payload_encoding") String payloadEncoding) {}

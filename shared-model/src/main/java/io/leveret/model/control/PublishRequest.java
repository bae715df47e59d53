package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;

/**
 * The body of {@code POST /exchanges/…/publish}.
 *
 * @param properties the AMQP properties, such as {@code delivery_mode} (2 for persistent), {@code content_type} and
 *     {@code headers}; may be empty
 * @param routingKey the routing key, of at most 255 bytes
 * @param payload the body
 * @param payloadEncoding one of {@code string} or {@code base64}
 */
public record PublishRequest(
        Map<String, Object> properties,
        @JsonProperty("routing_key") String routingKey,
        String payload,
        @JsonProperty("payload_encoding") String payloadEncoding) {}

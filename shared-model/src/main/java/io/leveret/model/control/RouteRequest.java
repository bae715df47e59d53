package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;

/**
 * The message whose route is to be explained.
 *
 * @param routingKey the routing key, of at most 255 bytes
 * @param properties the AMQP properties, as for a publish; {@code headers} may include {@code CC}, {@code BCC} and
 *     {@code x-delay}
 */
public record RouteRequest(@JsonProperty("routing_key") String routingKey, Map<String, Object> properties) {}

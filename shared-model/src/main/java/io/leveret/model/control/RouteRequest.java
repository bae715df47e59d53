package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The message whose route is to be explained.
 *
 * @param routingKey the routing key, of at most 255 bytes; required unless {@code mqtt_topic} is given
 * @param properties the AMQP properties, as for a publish; {@code headers} may include {@code CC}, {@code BCC} and
 *     {@code x-delay}
 * @param mqttTopic an MQTT topic in place of the routing key; with it, {@code amq.default} stands for the node's MQTT exchange
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RouteRequest(
        @JsonProperty("routing_key") @Nullable String routingKey,
        Map<String, Object> properties,
        @JsonProperty("mqtt_topic") @Nullable String mqttTopic) {

    public RouteRequest(String routingKey, Map<String, Object> properties) {
        this(routingKey, properties, null);
    }
}

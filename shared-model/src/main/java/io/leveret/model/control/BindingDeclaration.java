package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;

/**
 * The body of {@code POST /bindings/…}.
 *
 * @param routingKey the binding key. Default: empty
 * @param arguments the binding's arguments, such as {@code x-match} for a headers exchange
 */
public record BindingDeclaration(
        @JsonProperty("routing_key") String routingKey, Map<String, Object> arguments) {}

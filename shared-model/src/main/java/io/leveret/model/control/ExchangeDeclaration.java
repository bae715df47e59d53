package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;

/**
 * The body of {@code PUT /exchanges/…}.
 *
 * @param type the exchange type, such as {@code topic}. Default: direct
 * @param isDurable whether it survives a restart. Default: false
 * @param isAutoDelete whether it is deleted when its last binding is removed
 * @param isInternal whether only other exchanges may publish to it
 * @param arguments optional settings, such as {@code alternate-exchange}
 */
public record ExchangeDeclaration(
        @JsonProperty(value = "type", defaultValue = "direct")
        String type,

        @JsonProperty("durable") boolean isDurable,
        @JsonProperty("auto_delete") boolean isAutoDelete,
        @JsonProperty("internal") boolean isInternal,
        Map<String, Object> arguments) {}

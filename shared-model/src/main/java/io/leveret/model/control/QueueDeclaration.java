package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code PUT /queues/…}.
 *
 * @param isDurable whether it survives a restart. Default: false
 * @param isAutoDelete whether it is deleted when its last consumer leaves
 * @param arguments optional settings, which cannot be changed later
 * @param node the node for the queue's leader
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueueDeclaration(
        @JsonProperty("durable") boolean isDurable,
        @JsonProperty("auto_delete") boolean isAutoDelete,
        Map<String, Object> arguments,
        @Nullable String node) {}

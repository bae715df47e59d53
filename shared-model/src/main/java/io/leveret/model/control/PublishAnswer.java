package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The result of an HTTP publish.
 *
 * @param isRouted whether the message was routed to a queue
 * @param isConfirmed whether all its queues confirmed it. The HTTP API omits true, and reports false with status 400
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishAnswer(
        @JsonProperty("routed") boolean isRouted,
        @JsonProperty("confirmed") @Nullable Boolean isConfirmed) {}

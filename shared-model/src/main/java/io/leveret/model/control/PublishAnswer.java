package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/** The result of an HTTP publish: whether the message was routed and, if so, whether all its queues confirmed it. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishAnswer(
        @JsonProperty("routed") boolean isRouted,
        @JsonProperty("confirmed") @Nullable Boolean isConfirmed) {}

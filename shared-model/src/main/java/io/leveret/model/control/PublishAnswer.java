package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/** Whether a message was routed to any queue, and whether all of them confirmed it (absent if it was not routed). */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishAnswer(
        @JsonProperty("routed") boolean isRouted,
        @JsonProperty("confirmed") @Nullable Boolean isConfirmed) {}

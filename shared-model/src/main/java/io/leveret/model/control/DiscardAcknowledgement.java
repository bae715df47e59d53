package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A statement that the recent discards of a queue, an exchange or a vhost have been dealt with.
 *
 * @param reason the reason of the discards, such as {@code expired}; absent for all reasons
 * @param kind selects only the objects that are listed under this kind of problem, such as {@code messages_lost}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DiscardAcknowledgement(
        @Nullable String reason, @Nullable String kind) {}

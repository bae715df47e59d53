package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A statement that the recent discards of a queue or exchange have been dealt with.
 *
 * @param reason the reason of the discards, such as {@code expired}; absent for all reasons
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DiscardAcknowledgement(@Nullable String reason) {}

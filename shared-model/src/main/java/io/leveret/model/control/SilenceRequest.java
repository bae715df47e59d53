package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A request to silence a kind of diagnosis. It has at most one of the two times, and is permanent without either.
 *
 * @param until the end time: ISO 8601 with an offset, or milliseconds since the epoch
 * @param seconds the length of the silence
 * @param note why the problem is expected, in at most 200 characters
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SilenceRequest(
        @Nullable String until,
        @Nullable Integer seconds,
        @Nullable String note) {}

package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A request to pause the deliveries of a queue. At most one field may be set. Without either, the pause has no end.
 *
 * @param until the end time: ISO 8601 with an offset, or milliseconds since the epoch
 * @param seconds the length of the pause
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PauseRequest(@Nullable String until, @Nullable Integer seconds) {}

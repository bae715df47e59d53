package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The pause of a queue's deliveries.
 *
 * @param since when it began, in milliseconds since the epoch
 * @param until when the deliveries resume automatically, in milliseconds since the epoch; absent if the pause has no
 *     end
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PauseView(long since, @Nullable Long until) {}

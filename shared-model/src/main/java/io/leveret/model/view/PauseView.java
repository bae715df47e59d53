package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The pause of a queue's deliveries. The times are in milliseconds since the epoch.
 *
 * @param until when the deliveries resume automatically; absent if the pause has no end
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PauseView(long since, @Nullable Long until) {}

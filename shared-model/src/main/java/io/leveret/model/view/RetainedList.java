package io.leveret.model.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of retained MQTT messages.
 *
 * @param messages the messages, in the order of their routing keys
 * @param next the value of {@code after} for the following page, which may be empty; null on the last page
 */
public record RetainedList(
        List<RetainedView> messages, @Nullable String next) {}

package io.leveret.model.control;

import org.jspecify.annotations.Nullable;

/**
 * The request body for setting a parameter or a limit.
 *
 * @param value an integer for a limit, or the JSON value of a parameter
 */
public record Value(@Nullable Object value) {}

package io.leveret.model.control;

import org.jspecify.annotations.Nullable;

/** The request body for setting a parameter or a limit. It holds any JSON value. */
public record Value(@Nullable Object value) {}

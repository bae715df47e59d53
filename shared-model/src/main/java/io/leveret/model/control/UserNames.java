package io.leveret.model.control;

import java.util.List;

/** The body of {@code POST /users/bulk-delete}. */
public record UserNames(List<String> users) {}

package io.leveret.model.control;

import java.util.List;

/**
 * The body of {@code POST /users/bulk-delete}.
 *
 * @param users the names of the users to delete
 */
public record UserNames(List<String> users) {}

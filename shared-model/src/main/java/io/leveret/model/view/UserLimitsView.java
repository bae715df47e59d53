package io.leveret.model.view;

import java.util.Map;

/**
 * The limits of a user.
 *
 * @param user the user name
 * @param value the limits that are set: {@code max-connections} and {@code max-channels}
 */
public record UserLimitsView(String user, Map<String, Integer> value) {}

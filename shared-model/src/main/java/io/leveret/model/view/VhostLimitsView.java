package io.leveret.model.view;

import java.util.Map;

/**
 * The limits of a vhost.
 *
 * @param vhost the name of the vhost
 * @param value the limits that are set: {@code max-connections} and {@code max-queues}
 */
public record VhostLimitsView(String vhost, Map<String, Integer> value) implements VhostScoped {}

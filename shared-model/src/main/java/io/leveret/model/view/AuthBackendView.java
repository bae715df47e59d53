package io.leveret.model.view;

import org.jspecify.annotations.Nullable;

/**
 * The result of checking an external authentication backend from one node.
 *
 * @param node the node that ran the check
 * @param backend the backend's name; null if the node did not respond
 * @param fault why the backend is unusable; null if it works
 */
public record AuthBackendView(
        String node, @Nullable String backend, @Nullable String fault) {}

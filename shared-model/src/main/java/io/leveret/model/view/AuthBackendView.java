package io.leveret.model.view;

import org.jspecify.annotations.Nullable;

/**
 * The result of checking an external authentication backend from one node.
 *
 * @param backend null if the node did not respond, so that its backends are unknown
 * @param fault why the backend is unusable; null if it works
 */
public record AuthBackendView(
        String node, @Nullable String backend, @Nullable String fault) {}

package io.leveret.model.view;

import org.jspecify.annotations.Nullable;

/**
 * An external authentication backend, as one node has just found it.
 *
 * @param backend null if the node did not answer, so that its backends are unknown
 * @param fault why it is not usable; null if it is
 */
public record AuthBackendView(
        String node, @Nullable String backend, @Nullable String fault) {}

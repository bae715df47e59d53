package io.leveret.model.view;

import org.jspecify.annotations.Nullable;

/**
 * The result of checking an external authentication backend from one node. {@code backend} is null if the node did not
 * respond. {@code fault} says why the backend is unusable, and is null if it works.
 */
public record AuthBackendView(
        String node, @Nullable String backend, @Nullable String fault) {}

package io.leveret.model.view;

/**
 * An object that consists only of a name.
 *
 * @param name the name, for example of the cluster
 */
public record NamedView(String name) {}

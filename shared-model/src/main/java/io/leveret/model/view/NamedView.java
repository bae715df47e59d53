package io.leveret.model.view;

/** A response that consists only of a name, such as the cluster name. */
public record NamedView(String name) {}

package io.leveret.model.view;

/** An object that has only a name, such as the response with the cluster name. */
public record NamedView(String name) {}

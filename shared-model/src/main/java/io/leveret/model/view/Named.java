package io.leveret.model.view;

/** A view with a name, by which listings can be filtered. */
public interface Named {
    String name();
}

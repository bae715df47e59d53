package io.leveret.model.view;

/** A cluster-wide runtime parameter. */
public record GlobalParameterView(String name, Object value) implements Named {}

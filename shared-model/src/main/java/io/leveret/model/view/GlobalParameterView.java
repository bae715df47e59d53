package io.leveret.model.view;

/**
 * A cluster-wide runtime parameter.
 *
 * @param name the parameter's name
 * @param value any JSON value
 */
public record GlobalParameterView(String name, Object value) implements Named {}

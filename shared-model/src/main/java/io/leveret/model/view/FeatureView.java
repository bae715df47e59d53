package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * A feature flag.
 *
 * @param name the flag's name
 * @param desc what it enables
 * @param documentation a link to its documentation, which may be empty
 * @param state whether it is in effect, such as {@code enabled}
 * @param stability its maturity, such as {@code stable}
 * @param providedBy the component that defines it
 */
public record FeatureView(
        String name,
        String desc,
        @JsonProperty("doc_url") String documentation,
        String state,
        String stability,
        @JsonProperty("provided_by") String providedBy) {}

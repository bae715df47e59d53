package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A policy or an operator policy. {@code error}, a Leveret extension, is set if it does not apply as intended. */
public record PolicyView(
        String vhost,
        String name,
        String pattern,
        @JsonProperty("apply-to") String applyTo,
        Map<String, Object> definition,
        int priority,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String error)
        implements Named {}

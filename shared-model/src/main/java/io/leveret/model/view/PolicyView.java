package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A policy or operator policy. {@code error} (a Leveret extension) explains why a policy is not working. */
public record PolicyView(
        String vhost,
        String name,
        String pattern,
        @JsonProperty("apply-to") String applyTo,
        Map<String, Object> definition,
        int priority,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String error)
        implements Named, VhostScoped {}

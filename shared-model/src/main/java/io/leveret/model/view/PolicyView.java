package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A policy or operator policy.
 *
 * @param vhost the name of the vhost
 * @param name the policy's name
 * @param pattern a regular expression for the names of the queues and exchanges, such as {@code ^orders}
 * @param applyTo one of {@link io.leveret.model.definition.ApplyTo}. Default: all
 * @param definition the settings that it applies
 * @param priority decides between matching policies: only the highest applies. Default: 0
 * @param error Leveret extension: why the policy is not working; absent if it is
 */
public record PolicyView(
        String vhost,
        String name,
        String pattern,
        @JsonProperty("apply-to") String applyTo,
        Map<String, Object> definition,
        int priority,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String error)
        implements Named, VhostScoped {}

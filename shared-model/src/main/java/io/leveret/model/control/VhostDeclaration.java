package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code PUT /vhosts/…}. An absent field leaves the value of an existing vhost unchanged.
 *
 * @param description a description for people
 * @param tags free-form labels
 * @param isTracing whether the firehose tracer is on
 * @param defaultQueueType the type of queues that are declared without one, such as {@code quorum}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record VhostDeclaration(
        @Nullable String description,
        @Nullable List<String> tags,
        @JsonProperty("tracing") @Nullable Boolean isTracing,
        @JsonProperty("default_queue_type") @Nullable String defaultQueueType) {}

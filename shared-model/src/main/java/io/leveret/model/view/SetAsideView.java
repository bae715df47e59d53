package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one queue that a node has set aside.
 *
 * @param vhost null, like {@code name}, if the queue is unknown
 * @param since when they were set aside, in ISO 8601
 */
public record SetAsideView(
        String id,
        @Nullable String vhost,
        @Nullable String name,
        long messages,
        @JsonProperty("message_bytes") long messageBytes,
        String since,
        String reason) {}

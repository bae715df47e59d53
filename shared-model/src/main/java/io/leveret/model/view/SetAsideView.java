package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/** One queue's set-aside messages. Vhost and name are null if unknown, and {@code since} is an ISO 8601 time. */
public record SetAsideView(
        String id,
        @Nullable String vhost,
        @Nullable String name,
        long messages,
        @JsonProperty("message_bytes") long messageBytes,
        String since,
        String reason) {}

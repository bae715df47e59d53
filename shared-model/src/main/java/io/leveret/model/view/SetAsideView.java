package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/** A queue's set-aside (quarantined) messages. Vhost and name are null if unknown; {@code since} is in ISO 8601. */
public record SetAsideView(
        String id,
        @Nullable String vhost,
        @Nullable String name,
        long messages,
        @JsonProperty("message_bytes") long messageBytes,
        String since,
        String reason) {}

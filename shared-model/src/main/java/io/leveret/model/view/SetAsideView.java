package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * A queue's set-aside (quarantined) messages.
 *
 * @param id identifies the entry on its node
 * @param vhost the queue's vhost; null if unknown
 * @param name the queue's name; null if unknown
 * @param messages the number of messages
 * @param messageBytes the size of the messages in bytes
 * @param since when they were set aside, in ISO 8601
 * @param reason why they were set aside
 */
public record SetAsideView(
        String id,
        @Nullable String vhost,
        @Nullable String name,
        long messages,
        @JsonProperty("message_bytes") long messageBytes,
        String since,
        String reason) {}

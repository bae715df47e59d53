package io.leveret.node.broker.mqtt;

import io.leveret.node.broker.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive retained messages. A page may be empty although more follow.
 *
 * @param next the key after which to continue, or null if this is the last page
 */
public record RetainedPage(List<Entry> entries, @Nullable String next) {
    /**
     * @param message the routing key, properties and body as published; a listing truncates the body
     * @param bodyBytes the size of the whole body
     */
    public record Entry(
            Message message, int bodyBytes, @Nullable Long expiresAtMillis) {}
}

package io.leveret.node.bridge.shovel;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a shovel changes messages.
 *
 * @param routingKey null: that of the message
 * @param properties replace properties of the message, by their names in the API, such as {@code delivery_mode}
 * @param addsForwardHeaders whether the header {@code x-shovelled} tells of the shovel
 * @param addsTimestampHeader whether a header has the time
 */
record ShovelPublishOptions(
        @Nullable String routingKey,
        Map<String, Object> properties,
        boolean addsForwardHeaders,
        boolean addsTimestampHeader) {}

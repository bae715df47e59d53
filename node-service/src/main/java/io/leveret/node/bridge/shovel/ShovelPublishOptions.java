package io.leveret.node.bridge.shovel;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a shovel applies to the messages it publishes.
 *
 * @param routingKey null to keep the message's routing key
 * @param properties overrides for message properties, keyed by their API names, such as {@code delivery_mode}
 * @param addsForwardHeaders whether to add the shovel to the {@code x-shovelled} header
 * @param addsTimestampHeader whether to add a timestamp header
 */
record ShovelPublishOptions(
        @Nullable String routingKey,
        Map<String, Object> properties,
        boolean addsForwardHeaders,
        boolean addsTimestampHeader) {}

package io.leveret.node.broker.exchange;

import io.leveret.node.broker.message.MessageProperties;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parts of a message that routing uses: routing keys (including CC and BCC), headers and properties. */
public record RoutingInput(
        List<String> routingKeys, Map<String, ? extends @Nullable Object> headers, MessageProperties properties) {}

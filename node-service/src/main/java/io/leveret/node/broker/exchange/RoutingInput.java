package io.leveret.node.broker.exchange;

import io.leveret.node.broker.message.MessageProperties;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What routing looks at: the routing key and the keys from CC and BCC, the headers, and all properties. */
public record RoutingInput(
        List<String> routingKeys, Map<String, ? extends @Nullable Object> headers, MessageProperties properties) {}

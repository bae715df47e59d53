package io.leveret.node.broker.vhost;

import java.util.Map;

/**
 * The parameters of queue.declare.
 *
 * @param isServerNamed whether {@link VirtualHost#generateName} created the name, so it may have the reserved prefix
 */
public record QueueDeclaration(
        String name,
        boolean isServerNamed,
        boolean isDurable,
        boolean isExclusive,
        boolean isAutoDelete,
        Map<String, Object> arguments) {}

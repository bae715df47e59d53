package io.leveret.node.broker.vhost;

import java.util.Map;

/** The parameters of queue.declare. A server-generated name may have the reserved prefix. */
public record QueueDeclaration(
        String name,
        boolean isServerNamed,
        boolean isDurable,
        boolean isExclusive,
        boolean isAutoDelete,
        Map<String, Object> arguments) {}

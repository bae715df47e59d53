package io.leveret.node.broker.vhost;

import java.util.Map;

/** The parameters of queue.declare. Only a server-generated name may start with the reserved prefix "amq.". */
public record QueueDeclaration(
        String name,
        boolean isServerNamed,
        boolean isDurable,
        boolean isExclusive,
        boolean isAutoDelete,
        Map<String, Object> arguments) {}

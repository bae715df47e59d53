package io.leveret.node.bridge.plan;

import java.util.Map;

/** An exchange that a bridge declares. */
public record ExchangeSpec(
        String name,
        String type,
        boolean isDurable,
        boolean isAutoDelete,
        boolean isInternal,
        Map<String, Object> arguments) {}

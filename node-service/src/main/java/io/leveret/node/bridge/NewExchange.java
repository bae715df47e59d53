package io.leveret.node.bridge;

import java.util.Map;

/** An exchange that a bridge declares. */
public record NewExchange(
        String name,
        String type,
        boolean isDurable,
        boolean isAutoDelete,
        boolean isInternal,
        Map<String, Object> arguments) {}

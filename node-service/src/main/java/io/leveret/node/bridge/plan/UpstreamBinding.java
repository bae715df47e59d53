package io.leveret.node.bridge.plan;

import java.util.Map;

/** A binding at the source of a bridge. */
public record UpstreamBinding(String key, Map<String, Object> arguments) {}

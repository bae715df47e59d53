package io.leveret.node.metrics;

import java.util.List;

/**
 * The state of one node's connections to its peers. {@code broken} lists the live nodes that it cannot reach, and
 * {@code acceptsClients} is false if it cannot reach a majority, or its listeners are suspended.
 */
public record LinkReport(List<String> broken, boolean acceptsClients) {}

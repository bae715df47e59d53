package io.leveret.node.metrics;

import java.util.List;

/**
 * The state of one node's links. {@code broken} lists the live nodes to which it has no working link, and
 * {@code acceptsClients} is false if it has no links to a majority, or its listeners are suspended.
 */
public record LinkReport(List<String> broken, boolean acceptsClients) {}

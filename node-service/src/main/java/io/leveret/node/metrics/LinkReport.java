package io.leveret.node.metrics;

import java.util.List;

/**
 * The state of one node's links.
 *
 * @param broken the live nodes to which it has no working link
 * @param acceptsClients false if it has no links to a majority, or its listeners are suspended
 */
public record LinkReport(List<String> broken, boolean acceptsClients) {}

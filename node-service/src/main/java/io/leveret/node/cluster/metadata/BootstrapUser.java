package io.leveret.node.cluster.metadata;

import io.leveret.model.definition.UserDefinition;

/**
 * The initial user of a new cluster.
 *
 * @param configure the configure permission pattern for each initial vhost; likewise for write and read
 */
public record BootstrapUser(UserDefinition user, String configure, String write, String read) {}

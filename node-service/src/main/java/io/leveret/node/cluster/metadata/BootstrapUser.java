package io.leveret.node.cluster.metadata;

import io.leveret.model.definition.UserDefinition;

/** The initial user of a new cluster, with its permission patterns for each initial vhost. */
public record BootstrapUser(UserDefinition user, String configure, String write, String read) {}

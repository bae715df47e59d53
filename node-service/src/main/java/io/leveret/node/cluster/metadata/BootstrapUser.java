package io.leveret.node.cluster.metadata;

import io.leveret.model.definition.UserDefinition;

/**
 * The user that a new cluster begins with.
 *
 * @param configure pattern of the names that the user may configure, in each of the first vhosts; so for write and read
 */
public record BootstrapUser(UserDefinition user, String configure, String write, String read) {}

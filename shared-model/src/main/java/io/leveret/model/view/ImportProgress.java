package io.leveret.model.view;

/**
 * An import of definitions that is under way.
 *
 * @param node the node that makes it
 * @param user who has sent the file
 * @param done the changes that the cluster has made
 * @param total the changes that the file needs; 0 while the node checks it
 */
public record ImportProgress(String node, String user, int done, int total) {}

package io.leveret.model.view;

/**
 * The progress of a running definitions import.
 *
 * @param node the node that performs the import
 * @param user the user who uploaded the file
 * @param done the number of changes applied so far
 * @param total the number of changes required; 0 while the node is validating the file
 */
public record ImportProgress(String node, String user, int done, int total) {}

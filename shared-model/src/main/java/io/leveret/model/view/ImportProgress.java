package io.leveret.model.view;

/**
 * The progress of a running import.
 *
 * @param node the node that runs it
 * @param user the user who started it
 * @param done the number of changes applied
 * @param total the number of changes to apply; 0 while the file is being validated
 */
public record ImportProgress(String node, String user, int done, int total) {}

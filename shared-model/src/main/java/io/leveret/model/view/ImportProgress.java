package io.leveret.model.view;

/** The progress of a running import, as a number of changes. {@code total} is 0 while the file is being validated. */
public record ImportProgress(String node, String user, int done, int total) {}

package io.leveret.model.control;

/** A request to move the backlog of the migrating queues whose names match a regular expression. */
public record DrainRequest(String pattern) {}

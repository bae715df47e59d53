package io.leveret.model.control;

/**
 * A request to move the backlog of the migrating queues whose names match a regular expression.
 *
 * @param pattern a regular expression for the queue names. Default: every queue
 */
public record DrainRequest(String pattern) {}

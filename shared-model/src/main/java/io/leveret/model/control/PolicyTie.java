package io.leveret.model.control;

/**
 * A tie with another policy of equal priority. {@code queues} counts the queues that both match. {@code applies} names
 * the winner, which is the first by name.
 */
public record PolicyTie(String with, int priority, int queues, String applies) {}

package io.leveret.model.control;

/**
 * A conflict with another policy of equal priority. {@code queues} counts the queues that both policies match.
 * {@code applies} names the policy that takes effect, which is the one whose name sorts first.
 */
public record PolicyTie(String with, int priority, int queues, String applies) {}

package io.leveret.model.control;

/**
 * A conflict with another policy of equal priority.
 *
 * @param with the name of the other policy
 * @param priority the priority of both
 * @param queues the number of queues that both match
 * @param applies the policy that takes effect, which is the one whose name sorts first
 */
public record PolicyTie(String with, int priority, int queues, String applies) {}

package io.leveret.model.control;

import java.util.List;

/**
 * The current effect of a policy, as listed by {@code GET /policies/usage}.
 *
 * @param matched queues that the pattern and apply-to match
 * @param applied queues that the policy applies to
 * @param ties policies of equal priority that match some of the same queues
 */
public record PolicyUsage(String vhost, String name, int matched, int applied, List<PolicyTie> ties) {}

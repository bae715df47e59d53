package io.leveret.admin.history;

/**
 * An earlier version of a policy, whose JSON is empty if the policy did not exist. The "Undo" button submits it whole,
 * so that it works on any admin, even with nodes that have no timeline.
 *
 * @param path {@code policies} or {@code operator-policies}
 */
public record PolicyVersion(String path, String vhost, String name, String json) {}

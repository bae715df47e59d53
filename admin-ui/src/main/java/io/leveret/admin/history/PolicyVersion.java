package io.leveret.admin.history;

/**
 * An earlier version of a policy. The "Undo" button submits the whole version, so that it works on any admin, even with
 * nodes that have no timeline.
 *
 * @param path {@code policies} or {@code operator-policies}
 * @param json empty if the policy did not exist
 */
public record PolicyVersion(String path, String vhost, String name, String json) {}

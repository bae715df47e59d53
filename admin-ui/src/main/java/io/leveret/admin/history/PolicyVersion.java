package io.leveret.admin.history;

/**
 * An earlier version of a policy. {@code json} is empty if the policy did not exist. The "Undo" button submits the full
 * version rather than an id, so that it works on any admin instance, and with nodes that store no history.
 *
 * @param path {@code policies} or {@code operator-policies}
 */
public record PolicyVersion(String path, String vhost, String name, String json) {}

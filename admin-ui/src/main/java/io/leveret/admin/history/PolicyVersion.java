package io.leveret.admin.history;

/**
 * An earlier version of a policy. The button "Undo" carries all of it, because the admin that gets the click may have
 * another history.
 *
 * @param path {@code policies} or {@code operator-policies}
 * @param json empty if the policy did not exist
 */
public record PolicyVersion(String path, String vhost, String name, String json) {}

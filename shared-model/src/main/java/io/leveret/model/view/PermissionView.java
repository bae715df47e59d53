package io.leveret.model.view;

/** A user's configure, write and read permissions in a vhost, as regular expressions. */
public record PermissionView(String user, String vhost, String configure, String write, String read) {}

package io.leveret.model.view;

/**
 * A user's configure, write and read permissions in a vhost, as regular expressions.
 *
 * @param user the user name
 * @param vhost the name of the vhost
 * @param configure a regular expression for the queues and exchanges that the user may declare and delete
 * @param write a regular expression for the exchanges that the user may publish to, and the destinations of bindings
 * @param read a regular expression for the queues that the user may consume from or purge, and the sources of bindings
 */
public record PermissionView(String user, String vhost, String configure, String write, String read) {}

package io.leveret.model.view;

/**
 * The routing keys that a user may write and read at a topic exchange, as regular expressions.
 *
 * @param user the user name
 * @param vhost the name of the vhost
 * @param exchange the topic exchange
 * @param write a regular expression for the routing keys that the user may publish with
 * @param read a regular expression for the routing keys that the user may bind with
 */
public record TopicPermissionView(String user, String vhost, String exchange, String write, String read) {}

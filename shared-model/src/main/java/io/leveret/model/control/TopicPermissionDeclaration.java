package io.leveret.model.control;

/**
 * The body of {@code PUT /topic-permissions/…}.
 *
 * @param exchange the topic exchange
 * @param write a regular expression for the routing keys that the user may publish with
 * @param read a regular expression for the routing keys that the user may bind with
 */
public record TopicPermissionDeclaration(String exchange, String write, String read) {}

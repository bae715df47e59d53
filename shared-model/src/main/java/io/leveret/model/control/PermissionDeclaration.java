package io.leveret.model.control;

/**
 * The body of {@code PUT /permissions/…}.
 *
 * @param configure a regular expression for the queues and exchanges that the user may declare and delete
 * @param write a regular expression for the exchanges that the user may publish to, and the destinations of bindings
 * @param read a regular expression for the queues that the user may consume from or purge, and the sources of bindings
 */
public record PermissionDeclaration(String configure, String write, String read) {}

package io.leveret.node.broker.definitions;

/**
 * A definition change that this node proposed, and that has taken effect. Each change has exactly one proposer.
 *
 * @param author the user or operator who requested the change
 * @param delta lists the topology changes. For all other changes, compare {@code before} and {@code after}.
 */
public record AuthoredChange(String author, DefinitionsDelta delta, DefinitionsImage before, DefinitionsImage after) {}

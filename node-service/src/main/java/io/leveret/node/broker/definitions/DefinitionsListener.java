package io.leveret.node.broker.definitions;

/** Receives each definition change exactly once and in order, on a single thread that must not be blocked. */
@FunctionalInterface
public interface DefinitionsListener {
    /** Called after a change, with the updated definitions. */
    void onChanged(DefinitionsDelta delta, DefinitionsImage image);
}

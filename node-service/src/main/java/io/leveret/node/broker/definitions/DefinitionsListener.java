package io.leveret.node.broker.definitions;

/** Receives each definition change exactly once and in order, on a single thread that must not be blocked. */
@FunctionalInterface
public interface DefinitionsListener {
    /**
     * Called after a change.
     *
     * @param image the definitions including {@code delta}
     */
    void onChanged(DefinitionsDelta delta, DefinitionsImage image);
}

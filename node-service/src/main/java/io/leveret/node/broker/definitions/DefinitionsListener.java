package io.leveret.node.broker.definitions;

/** Gets each change of the definitions once and in order, on one thread that must not be blocked. */
@FunctionalInterface
public interface DefinitionsListener {
    /**
     * Called after a change.
     *
     * @param image the definitions including {@code delta}
     */
    void onChanged(DefinitionsDelta delta, DefinitionsImage image);
}

package io.leveret.node.broker.schedule;

import io.leveret.node.broker.definitions.DefinitionChange;
import java.util.List;

/**
 * Changes that are submitted together.
 *
 * @param groups the changes in order. Those of one group depend on each other, and must never be separated.
 * @param isAtomic whether they form one metadata command. Otherwise each group is one change, and their order is free.
 */
public record Batch(List<List<DefinitionChange>> groups, boolean isAtomic) {
    public List<DefinitionChange> changes() {
        return groups.stream().flatMap(List::stream).toList();
    }
}

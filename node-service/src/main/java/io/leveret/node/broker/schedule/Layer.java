package io.leveret.node.broker.schedule;

import io.leveret.node.broker.definitions.DefinitionChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Groups of changes that may depend on earlier layers, but not on each other. */
record Layer(List<List<DefinitionChange>> groups) {
    static Layer ofIndependent(List<DefinitionChange> changes) {
        return new Layer(changes.stream().map(List::of).toList());
    }

    /** Keeps the order of the changes, except among neighbours that have the same key. */
    static List<Layer> ofRuns(List<DefinitionChange> changes, Function<DefinitionChange, ?> key) {
        List<Layer> layers = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= changes.size(); end++) {
            if (end == changes.size() || !Objects.equals(key.apply(changes.get(start)), key.apply(changes.get(end)))) {
                layers.add(ofIndependent(changes.subList(start, end)));
                start = end;
            }
        }
        return layers;
    }

    /** Adds layers to the independent ones that {@code target} has from {@code offset} on. */
    static void mergeInto(List<Layer> target, int offset, List<Layer> layers) {
        for (int i = 0; i < layers.size(); i++) {
            if (offset + i == target.size()) {
                target.add(new Layer(new ArrayList<>()));
            }
            target.get(offset + i).groups.addAll(layers.get(i).groups);
        }
    }
}

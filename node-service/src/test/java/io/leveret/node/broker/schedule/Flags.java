package io.leveret.node.broker.schedule;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import java.util.List;
import java.util.stream.Stream;

/** The feature flags that decide what can form one command. */
public enum Flags {
    /** A cluster that has just formed. */
    NONE(),
    /** A rolling upgrade from release 1.3.0. */
    RELEASE_1_3(Feature.DECLARATION_BATCHES, Feature.POLICY_BATCHES, Feature.ATOMIC_DELETION),
    ALL(Feature.DECLARATION_BATCHES, Feature.POLICY_BATCHES, Feature.ATOMIC_DELETION, Feature.DEFINITION_BATCHES);

    private final List<Feature> features;

    Flags(Feature... features) {
        this.features = List.of(features);
    }

    /** Returns the changes that enable the flags, and create the vhost. */
    List<DefinitionChange> setUp() {
        return Stream.concat(
                        features.stream().map(feature -> new DefinitionChange.SetFeatureFlag(feature.flag(), true)),
                        Stream.of(Changes.vhost()))
                .toList();
    }
}

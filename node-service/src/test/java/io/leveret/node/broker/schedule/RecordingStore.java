package io.leveret.node.broker.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.SharedMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** The metadata of one node, with each state that it has had since its set-up. */
public final class RecordingStore {
    private static final NodeName NODE = new NodeName("n");

    private final SharedMetadata.Node store = new SharedMetadata().node(NODE, 1, new UUID(0, 0), Runnable::run);
    private final List<DefinitionsImage> states = new ArrayList<>();
    private final List<ClusterDelta> deltas = new ArrayList<>();

    public RecordingStore(List<DefinitionChange> setUp) {
        store.propose(new ClusterCommand.NodeUp(NODE, 1, new UUID(0, 0), NodeRole.BROKER, Set.of()));
        setUp.forEach(change -> assertThat(
                        store.submit(change).toCompletableFuture().join().refusal())
                .isNull());
        states.add(store.image());
        store.addListener((ClusterDelta delta, ClusterImage image) -> {
            deltas.add(delta);
            if (!image.definitions().equals(states.get(states.size() - 1))) {
                states.add(image.definitions());
            }
        });
    }

    /** Runs a check for small and large transitions, and names the seed if it fails. */
    public static void forEachTransition(Flags flags, int seeds, Consumer<RandomTransition> check) {
        for (int seed = 0; seed < seeds; seed++) {
            try {
                check.accept(new RandomTransition(seed, flags, seed % 20 == 0));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    public SharedMetadata.Node store() {
        return store;
    }

    public List<DefinitionsImage> states() {
        return states;
    }

    /** Checks all states, the bound of each command, and that the last state has all new objects. */
    public void check(RandomTransition transition) {
        TransitionChecker.check(states, transition.flags());
        DefinitionsImage expected = transition.after();
        DefinitionsImage last = store.image();
        assertThat(last.queues(Changes.VHOST)).isEqualTo(expected.queues(Changes.VHOST));
        assertThat(last.policies(Changes.VHOST)).containsAllEntriesOf(expected.policies(Changes.VHOST));
        expected.exchanges(Changes.VHOST)
                .values()
                .forEach(exchange ->
                        assertThat(expected.bindingsFrom(exchange.name())).allMatch(last::hasBinding));
        for (ClusterDelta delta : deltas) {
            assertThat(delta.placements().size()).isLessThanOrEqualTo(BatchSize.MAX_QUEUES);
            boolean hasSettings = !delta.definitions().policies().isEmpty()
                    || delta.definitions().hasParameters();
            boolean isSkippedByRelease13 = !delta.definitions().bindingsAdded().isEmpty()
                    && delta.placements().isEmpty();
            assertThat(hasSettings && (transition.flags() == Flags.ALL ? delta.isNewBinding() : isSkippedByRelease13))
                    .as("the replicas ignore %s", delta)
                    .isFalse();
        }
    }
}

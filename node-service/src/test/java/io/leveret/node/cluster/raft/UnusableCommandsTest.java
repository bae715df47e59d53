package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import io.leveret.testing.ErrorLines;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** No command stops a node, neither when it is proposed nor when it is applied or replayed. */
class UnusableCommandsTest extends MetadataStores {
    private static final VhostName V = new VhostName("v");

    @Test
    void theyAreRefusedAndAllNodesGoOnWithEqualImages() throws Exception {
        ErrorLines.expect("failed to apply metadata change", "has no effect on any node");
        startAll();
        RatisMetadataStore store = stores.get(NAMES.get(0));
        get(store.submit(vhost("v")));
        List<Boolean> reloads = new CopyOnWriteArrayList<>();
        MetadataListener failing = (delta, image) -> {
            reloads.add(delta.isReload());
            if (!delta.isReload()) {
                throw new IllegalStateException("broken by the test");
            }
        };
        store.addListener(failing);

        Object deep = "";
        for (int i = 0; i < 200; i++) {
            deep = List.of(deep);
        }
        assertThat(refusal(store, new DefinitionChange.PutGlobalParameter("deep", deep)))
                .contains("cannot be stored", "nested deeper");
        assertThat(refusal(store, new DefinitionChange.PutGlobalParameter("unreadable", null)))
                .contains("cannot be stored", "a required value is missing");
        // The rule throws, because the name of the exchange's queue would be too long.
        ExchangeName name = new ExchangeName(V, "x".repeat(255));
        assertThat(refusal(
                        store,
                        new DefinitionChange.DeclareExchange(
                                new ExchangeDefinition(name, DelayQueue.TYPE, true, false, false, Map.of()))))
                .contains("cannot be applied");
        assertThat(get(store.submit(vhost("afterwards")))).isEqualTo(Outcome.CREATED);
        assertThat(reloads).containsExactly(false, true);

        stop(NAMES.get(2));
        get(start(NAMES.get(2)));
        byte[] expected = SnapshotCodec.encode(get(store.clusterUpToDate()));
        for (RatisMetadataStore each : stores.values()) {
            assertThat(SnapshotCodec.encode(get(each.clusterUpToDate()))).isEqualTo(expected);
        }
    }

    private static String refusal(RatisMetadataStore store, DefinitionChange change) throws Exception {
        return get(store.submit(change)).requireRefusal().reason();
    }
}

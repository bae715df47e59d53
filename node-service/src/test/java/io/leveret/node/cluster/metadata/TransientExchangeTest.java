package io.leveret.node.cluster.metadata;

import static io.leveret.node.cluster.metadata.Scenario.V;
import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.ExchangeName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.runtime.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lifetime of non-durable exchanges, with the feature flag and during the rolling upgrade before it. */
class TransientExchangeTest {
    private static final ExchangeName EVENTS = new ExchangeName(V, "events");

    private final Scenario s = new Scenario();

    @BeforeEach
    void declare() {
        List.of("a", "b", "c").forEach(node -> s.up(node, 1));
        s.declare("billing", true, "a", "b", "c");
        exchange("events", "topic", false, false);
        bind("events", BindingDefinition.Kind.QUEUE, "billing");
    }

    private void define(DefinitionChange change) {
        assertThat(s.apply(new ClusterCommand.Define(change)).isRefused()).isFalse();
    }

    private void exchange(String name, String type, boolean isDurable, boolean isAutoDelete) {
        ExchangeDefinition exchange = new ExchangeDefinition(
                new ExchangeName(V, name), type, isDurable, isAutoDelete, false, Map.of("x-delayed-type", "fanout"));
        if (DelayQueue.isNeededBy(exchange)) {
            s.apply(new ClusterCommand.Declare(
                    new DefinitionChange.DeclareQueue(DelayQueue.of(exchange), null), List.of(n("a"))));
        }
        define(new DefinitionChange.DeclareExchange(exchange));
    }

    private void bind(String source, BindingDefinition.Kind kind, String destination) {
        define(new DefinitionChange.Bind(new BindingDefinition(
                new ExchangeName(V, source), new BindingDefinition.Destination(kind, destination), "#", Map.of())));
    }

    private void restart(String node) {
        s.leave(node, 1);
        s.up(node, 2);
    }

    @Test
    void neitherARollingRestartNorASilentNodeDeletesThem() {
        define(FeatureFlags.changeToEnable(Feature.TRANSIENT_EXCHANGES.flag()));
        restart("a");
        restart("b");
        s.down("c", 1);
        s.up("c", 2);

        assertThat(s.image.definitions().bindingsFrom(EVENTS)).hasSize(1);
    }

    @Test
    void theyAreDeletedOnlyIfNoOtherProcessHasComeUp() {
        define(FeatureFlags.changeToEnable(Feature.TRANSIENT_EXCHANGES.flag()));
        s.down("c", 1);
        s.up("b", 2);

        assertThat(s.apply(new ClusterCommand.DeleteTransientExchanges(Map.of(n("a"), 1L, n("b"), 1L)))
                        .requireRefusal()
                        .kind())
                .isEqualTo(RefusalKind.STALE);
        assertThat(s.image.hasTransientExchanges()).isTrue();

        s.apply(new ClusterCommand.DeleteTransientExchanges(Map.of(n("a"), 1L, n("b"), 2L)));
        assertThat(s.image.definitions().exchange(EVENTS)).isNull();
        assertThat(s.image.definitions().queue(Scenario.q("billing"))).isNotNull();
    }

    @Test
    void anUpgradedNodeRestoresWhatTheOldRuleDeletesAndRoutesNothingMeanwhile() throws Exception {
        exchange("source", "fanout", true, true);
        bind("source", BindingDefinition.Kind.EXCHANGE, "events");
        exchange("delayed", DelayQueue.TYPE, false, false);
        bind("delayed", BindingDefinition.Kind.QUEUE, "billing");
        DefinitionsImage wanted = s.image.definitions();
        // These end with their node.
        s.declareExclusive("replies", "c", 1);
        exchange("private", "fanout", false, true);
        bind("private", BindingDefinition.Kind.QUEUE, "replies");
        bind("events", BindingDefinition.Kind.QUEUE, "replies");
        restart("a");
        restart("b");

        SharedMetadata log = new SharedMetadata(s.image);
        List<DefinitionsImage> routable = new CopyOnWriteArrayList<>();
        try (EventLoops loops = new EventLoops(1, (what, cause) -> {});
                SharedMetadata.Node a = log.node(n("a"), 2, new UUID('a', 0))) {
            TransientExchangeRestorer restorer = new TransientExchangeRestorer(a, loops.next());
            restorer.start();
            a.addListener((MetadataListener) (delta, image) -> {
                if (restorer.isComplete(image)) {
                    routable.add(image.definitions());
                }
            });

            log.apply(new ClusterCommand.NodeLeaving(n("c"), 1));

            await().until(() -> !a.cluster().isLive(n("c")) && restorer.isComplete(a.cluster()));
            assertThat(restorer.whenComplete()).succeedsWithin(Duration.ofSeconds(30));
            assertThat(routable)
                    .as("images between the deletion and the last restored binding")
                    .isEmpty();
            assertThat(a.image().exchanges(V)).isEqualTo(wanted.exchanges(V));
            for (String name : List.of("events", "source", "delayed")) {
                ExchangeName exchange = new ExchangeName(V, name);
                assertThat(a.image().bindingsFrom(exchange)).hasSize(1).isEqualTo(wanted.bindingsFrom(exchange));
            }
        }
    }
}

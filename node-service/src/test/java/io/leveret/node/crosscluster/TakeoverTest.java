package io.leveret.node.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.server.ControlFixture;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a switchover and a promotion do to federation links, shovels and temporary queues. */
class TakeoverTest extends TwoClusters {
    private static final int GRACE_SECONDS = 3;

    /** A cluster with another name, whose auto-delete queues do not wait for long. */
    private static ControlFixture third;

    @BeforeAll
    static void startThird(@TempDir Path directory) throws Exception {
        third = node(directory, Map.of("LEVERET_AUTO_DELETE_GRACE_SECONDS", String.valueOf(GRACE_SECONDS)));
        third.define(new DefinitionChange.PutGlobalParameter(DefinitionsImage.CLUSTER_NAME, "third"));
    }

    @AfterAll
    static void stopThird() throws Exception {
        third.close();
    }

    @AfterEach
    void deleteThirdVhost() {
        ask(third, "DELETE", "/vhosts/$", "");
    }

    private void takeOver(boolean isPlanned) {
        if (isPlanned) {
            switchOver(third, "{" + uris(third) + "}");
        } else {
            ok(first, "DELETE", "/vhosts/$", "");
            promote(third);
        }
    }

    private List<String> queues(ControlFixture node) {
        return node.broker().store().image().queues(new VhostName(vhost)).values().stream()
                .map(each -> each.name().value())
                .toList();
    }

    /** The second cluster is the upstream. */
    private Channel federate(String what) throws Exception {
        addVhost(second);
        Channel upstream = channel(second);
        for (Channel each : List.of(upstream, channel(first))) {
            each.exchangeDeclare("events", "fanout", true);
            declare(each, "inbox", Map.of());
        }
        channel(first).queueBind("inbox", "events", "");
        ok(first, "PUT", "/parameters/federation-upstream/$/up", "{'value':{" + upstreamUri("uri") + "}}");
        ok(
                first,
                "PUT",
                "/policies/$/federated",
                "{'pattern':'^(events|inbox)$','apply-to':'" + what + "','definition':{'federation-upstream':'up'}}");
        awaitFederation(first);
        return upstream;
    }

    private String upstreamUri(String key) {
        return "'" + key + "':'amqp://guest:guest@127.0.0.1:" + second.amqpPort + "/" + vhost + "'";
    }

    private void awaitFederation(ControlFixture node) {
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(get(node, "/federation-links/$").toString()).contains("\"running\""));
    }

    private static void publishEvents(Channel upstream, int from, int until) throws Exception {
        for (int i = from; i < until; i++) {
            upstream.basicPublish("events", "", null, String.valueOf(i).getBytes(StandardCharsets.UTF_8));
        }
        upstream.waitForConfirmsOrDie(SOON.toMillis());
    }

    private void awaitInbox(ControlFixture node, int count) throws Exception {
        Channel channel = channel(node);
        Set<Integer> arrived = ConcurrentHashMap.newKeySet();
        channel.basicConsume(
                "inbox",
                true,
                (tag, each) -> arrived.add(Integer.valueOf(new String(each.getBody(), StandardCharsets.UTF_8))),
                tag -> {});
        await().atMost(SOON).untilAsserted(() -> assertThat(arrived).hasSameElementsAs(numbers(0, count)));
    }

    private void awaitFederationName() {
        await().atMost(SOON)
                .until(() -> third.broker()
                                .store()
                                .image()
                                .vhostSettings(new VhostName(vhost))
                                .federationName()
                        != null);
    }

    @Test
    void aFederatedExchangeKeepsItsUpstreamQueueThereAndBack() throws Exception {
        Channel upstream = federate("exchanges");
        follow(third, first);
        awaitFederationName();
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Integer> load = new FutureTask<>(() -> {
            int sent = 0;
            while (!isOver.get()) {
                publishEvents(upstream, sent, ++sent);
                LockSupport.parkNanos(5_000_000);
            }
            return sent;
        });
        new Thread(load).start();
        try {
            takeOver(true);
            awaitFederation(third);
            caughtUp(first);
            switchOver(first, "{}");
        } finally {
            isOver.set(true);
        }

        awaitInbox(first, load.get());
        assertThat(queues(second)).containsExactlyInAnyOrder("inbox", "federation: events -> test");
    }

    @Test
    void aClusterThatIsNotWhollyUpgradedStoresNoFederationName(@TempDir Path directory) throws Exception {
        VhostName name = new VhostName(vhost);
        try (ControlFixture mixed = new ControlFixture(directory, Map.of())) {
            mixed.define(FeatureFlags.changeToEnable(Feature.PASSIVE_CLUSTERS.flag()));
            follow(mixed, first);
            await().atMost(SOON)
                    .until(() ->
                            first.broker().store().image().vhostSettings(name).federationName() != null);
            caughtUp(mixed);
            assertThat(mixed.broker().store().image().vhostSettings(name).federationName())
                    .isNull();

            mixed.define(FeatureFlags.changeToEnable(Feature.STANDBY_VERIFY.flag()));

            await().atMost(SOON)
                    .until(() ->
                            mixed.broker().store().image().vhostSettings(name).federationName() != null);
            ok(mixed, "DELETE", "/vhosts/$", "");
        }
    }

    @Test
    void aPromotedExchangeGetsWhatTheUpstreamHasBuffered() throws Exception {
        Channel upstream = federate("exchanges");
        follow(third, first);
        awaitFederationName();
        // The link of a passive vhost rests, and leaves its upstream queue, as that of a lost site does.
        VhostName name = new VhostName(vhost);
        first.define(new DefinitionChange.SetReplication(
                name,
                first.broker()
                        .store()
                        .image()
                        .replication(name)
                        .with(VhostReplicationState.Role.PASSIVE)
                        .nextRevision()));
        await().atMost(SOON).until(() -> upstream.consumerCount("federation: events -> test") == 0);
        publishEvents(upstream, 0, 50);

        promote(third);

        awaitInbox(third, 50);
        assertThat(queues(second)).containsExactlyInAnyOrder("inbox", "federation: events -> test");
    }

    @Test
    void renamingTheActiveClusterRenamesTheUpstreamQueue() throws Exception {
        federate("exchanges");
        follow(third, first);
        awaitFederationName();
        try {
            ok(first, "PUT", "/vhosts/$", "{'tracing':true}");
            ok(first, "PUT", "/cluster-name", "{'name':'renamed'}");

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(queues(second))
                            .containsExactlyInAnyOrder("inbox", "federation: events -> renamed"));
        } finally {
            ok(first, "PUT", "/cluster-name", "{'name':'test'}");
        }
    }

    @Test
    void federatedQueuesAndShovelsGoOn() throws Exception {
        Channel upstream = federate("queues");
        declare(upstream, "outbox", Map.of());
        ok(
                first,
                "PUT",
                "/parameters/shovel/$/fetch",
                "{'value':{" + upstreamUri("src-uri") + ",'src-queue':'outbox','dest-uri':'amqp:///" + vhost
                        + "','dest-queue':'inbox'}}");
        follow(third, first);
        publish(upstream, "inbox", 0, 50);
        publish(upstream, "outbox", 50, 500);

        takeOver(true);
        publish(upstream, "outbox", 500, 550);

        awaitInbox(third, 550);
    }

    private void takesOverTemporaryQueues(boolean isPlanned) throws Exception {
        Channel active = channel(first);
        follow(third, first);
        active.exchangeDeclare("temporary", "fanout", false, true, Map.of());
        for (String queue : List.of("abandoned", "never consumed", "resumed")) {
            active.queueDeclare(queue, false, false, true, Map.of());
            publish(active, queue, 0, 2);
        }
        active.queueBind("abandoned", "temporary", "");
        active.queueDeclare("exclusive", false, true, false, Map.of());
        active.queueDeclare("expiring", true, false, false, Map.of("x-expires", 5_000));
        for (String queue : List.of("abandoned", "resumed", "expiring")) {
            active.basicConsume(queue, new DefaultConsumer(active));
        }
        caughtUp(third);
        if (!isPlanned) {
            awaitConsumedThere("abandoned", "resumed");
        }

        takeOver(isPlanned);
        Channel promoted = channel(third);
        // On a busy machine the grace may be over.
        promoted.queueDeclare("resumed", false, false, true, Map.of());
        promoted.basicConsume("resumed", new DefaultConsumer(promoted));

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(queues(third)).containsExactlyInAnyOrder("never consumed", "resumed"));
        ControlFixture.expect(404, ask(third, "GET", "/exchanges/$/temporary", ""));
        assertThat(takeAll(third, "never consumed")).containsExactly(0, 1);
    }

    private void awaitConsumedThere(String... queues) throws Exception {
        await().atMost(SOON).ignoreExceptions().untilAsserted(() -> {
            try (RemoteClusterConnection passive = RemoteClusterConnection.connect(
                    List.of("amqp://guest:guest@127.0.0.1:" + third.amqpPort),
                    new VhostName(vhost),
                    0,
                    new SystemClock())) {
                Map<String, Boolean> consumed = new PairClient(passive).fetchConsumerPresence();
                assertThat(queues).allMatch(each -> consumed.getOrDefault(each, false));
            }
        });
    }

    @Test
    void temporaryQueuesEndAfterASwitchover() throws Exception {
        takesOverTemporaryQueues(true);
    }

    @Test
    void temporaryQueuesEndAfterAPromotion() throws Exception {
        takesOverTemporaryQueues(false);
    }

    @Test
    void anAutoDeleteQueueEndsIfItsConsumerLeftDuringACancelledSwitchover() throws Exception {
        addVhost(third);
        Channel channel = channel(third);
        channel.queueDeclare("q", false, false, true, Map.of());
        String tag = channel.basicConsume("q", new DefaultConsumer(channel));
        third.define(new DefinitionChange.SetReplication(
                new VhostName(vhost),
                VhostReplicationState.NONE
                        .with(VhostReplicationState.Role.YIELDING)
                        .nextRevision()));
        channel.basicCancel(tag);

        promote(third);

        await().atMost(SOON).until(() -> queues(third).isEmpty());
    }

    @Test
    void anAutoDeleteExchangeStaysWhileOnlyAnExclusiveQueueIsBoundToIt() throws Exception {
        Channel active = channel(first);
        active.exchangeDeclare("temporary", "fanout", true, true, Map.of());
        active.queueBind(active.queueDeclare().getQueue(), "temporary", "");
        declare(active, "q", Map.of());
        active.queueBind("q", "temporary", "");
        follow(third, first);

        active.queueUnbind("q", "temporary", "");
        caughtUp(third);
        active.queueBind("q", "temporary", "again");
        caughtUp(third);

        assertThat(get(third, "/exchanges/$/temporary/bindings/source").findValuesAsString("routing_key"))
                .containsExactly("again");
    }
}

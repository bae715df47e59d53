package io.leveret.node.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import io.leveret.node.amqp.server.SelfSignedTls;
import io.leveret.node.server.ControlFixture;
import io.leveret.testing.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code passive verify}, and the status of the active side. */
class PairChecksTest extends TwoClusters {
    private Map<String, JsonNode> verify() {
        Map<String, JsonNode> queues = new TreeMap<>();
        for (String body = "{}"; body != null; ) {
            JsonNode step = ok(second, "POST", "/standby/$/verify", body);
            step.path("queues").forEach(each -> queues.put(each.path("name").asString(), each));
            body = step.has("cursor") ? "{'cursor':'" + step.path("cursor").asString() + "'}" : null;
        }
        return queues;
    }

    private static String summary(JsonNode queue) {
        return queue.path("result").asString() + " " + queue.path("compared");
    }

    @Test
    void aLinkThatAcceptsAnyCertificateSaysSoAndWorks(@TempDir Path directory) throws Exception {
        SelfSignedTls tls = new SelfSignedTls();
        int port = FreePorts.choose(1).get(0);
        try (ControlFixture active =
                flagged(new ControlFixture(directory, Map.of(), each -> each.withTls(tls.on(port))))) {
            addVhost(active);
            ok(second, "PUT", "/standby/$", "{'uris':['amqps://guest:guest@127.0.0.1:" + port + "']}");

            caughtUp(second);
            awaitReason(second, "is not verified");
        }
    }

    @Test
    void everyKindOfQueueAndMessageIsEqualAlsoAfterASwitchover() throws Exception {
        Channel active = channel(first);
        declare(active, "long", Map.of("x-queue-mode", "lazy"));
        declare(active, "quorum", Map.of("x-queue-type", "quorum"));
        declare(active, "ödd \t/name", Map.of("x-max-priority", 5, "x-message-ttl", 3_600_000));
        active.queueDeclare("transient", false, false, false, Map.of());
        active.queueDeclare("exclusive", false, true, false, Map.of());
        active.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        declare(active, "empty", Map.of());
        AMQP.BasicProperties delayed = new AMQP.BasicProperties.Builder()
                .priority(3)
                .headers(Map.of("x-delay", 3_600_000, "BCC", List.of("nowhere")))
                .build();
        active.basicPublish("later", "", delayed, new byte[1]);
        for (String queue : List.of("quorum", "ödd \t/name", "transient")) {
            active.basicPublish("", queue, delayed, new byte[3 << 20]);
            publish(active, queue, 0, 2);
        }
        publish(active, "long", 0, 2_500);
        active.basicReject(active.basicGet("quorum", false).getEnvelope().getDeliveryTag(), true);
        active.basicGet("long", false);
        follow(second, first);
        List<String> equal = List.of("equal 1", "empty 0", "equal 2500", "equal 3", "equal 3", "equal 3");

        assertThat(verify().values()).map(PairChecksTest::summary).isEqualTo(equal);
        assertThat(ok(second, "POST", "/standby/$/verify", "{'queue':'exclusive'}")
                        .path("queues"))
                .map(PairChecksTest::summary)
                .containsExactly("deleted 0");

        switchOver(second, "{" + uris(second) + "}");
        caughtUp(first);
        switchOver(first, "{}");
        caughtUp(second);
        assertThat(verify().values()).map(PairChecksTest::summary).isEqualTo(equal);
    }

    @Test
    void loadCausesNoDifference() throws Exception {
        Channel active = channel(first);
        declare(active, "q", Map.of());
        publish(active, "q", 0, 1_500);
        follow(second, first);
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Integer> load = new FutureTask<>(() -> {
            int round = 0;
            for (; !isOver.get(); round++) {
                publish(active, "q", 0, 5);
                take(active, "q", 5);
                declare(active, "short" + round, Map.of());
                publish(active, "short" + round, 0, 1);
                active.queueDelete("short" + (round - 3));
            }
            return round;
        });
        new Thread(load).start();
        try {
            // On a busy machine the link may be behind for a while.
            await().atMost(SOON.multipliedBy(3)).until(() -> {
                Map<String, JsonNode> queues = verify();
                assertThat(queues.values())
                        .noneMatch(each -> each.path("result").asString().equals("different"));
                return queues.get("q").path("result").asString().equals("equal")
                        && queues.get("q").path("skipped").asInt() > 0;
            });
        } finally {
            isOver.set(true);
        }
        assertThat(load.get()).isPositive();
    }

    @Test
    void aCopyThatAnAlarmHoldsUpIsBehind() throws Exception {
        Channel active = channel(first);
        declare(active, "q", Map.of());
        publish(active, "q", 0, 10);
        follow(second, first);
        second.connections().block("low on disk");
        try {
            awaitReason(second, "alarm");
            publish(active, "q", 10, 13);

            JsonNode queue = verify().get("q");

            assertThat(summary(queue)).isEqualTo("behind 10");
            assertThat(queue.path("missing").asInt()).isEqualTo(3);
            assertThat(queue.path("reason").asString()).contains("alarm");
            await().atMost(SOON)
                    .untilAsserted(
                            () -> assertThat(followers(first)).contains("terminated", "on the follower: ", "alarm"));
        } finally {
            second.connections().unblock();
        }
    }

    @Test
    void onlyAnAdministratorVerifiesAndOnlyOnThePassiveSide() {
        follow(second, first);
        ok(second, "PUT", "/users/watcher", "{'password':'secret','tags':'monitoring'}");

        for (String verb : List.of("verify", "forget")) {
            ControlFixture.expect(401, second.ask("POST", "/standby/" + vhost + "/" + verb, "{}", "watcher"));
        }
        ControlFixture.expect(400, "is not passive here", ask(first, "POST", "/standby/$/verify", "{}"));
        ControlFixture.expect(400, "is not active here", ask(second, "POST", "/standby/$/forget", "{}"));
        for (String body : List.of("{'queue':''}", "{'queue':1}", "{'cursor':'x'}")) {
            ControlFixture.expect(400, ask(second, "POST", "/standby/$/verify", body));
        }
    }

    private String followers(ControlFixture active) {
        return get(active, "/standby/$").path("followers").toString();
    }

    private String warning(ControlFixture node) {
        return get(node, "/standby/$").path("warning").asString("");
    }

    @Test
    void bothSidesWarnWhileBothAreActive() {
        ok(second, "PUT", "/cluster-name", "{'name':'site-b'}");
        follow(second, first);
        await().atMost(SOON).untilAsserted(() -> assertThat(followers(first)).contains("site-b", "running", "lag_ms"));
        assertThat(warning(first)).isEmpty();

        promote(second);

        await().atMost(SOON).untilAsserted(() -> {
            assertThat(warning(first)).contains("is active both here and in the other cluster (site-b)");
            assertThat(warning(second)).contains("127.0.0.1:" + first.amqpPort).doesNotContain("guest");
        });
        assertThat(followers(first)).isEqualTo("[]");

        follow(first, second);

        await().atMost(SOON).untilAsserted(() -> {
            assertThat(followers(second)).contains("running");
            assertThat(warning(second)).isEmpty();
        });
    }

    @Test
    void aClusterThatHasForgottenTheOtherOneLeavesItAlone() {
        follow(second, first);
        promote(second);
        await().atMost(SOON).until(() -> !warning(second).isEmpty());

        ok(second, "POST", "/standby/$/forget", "");

        await().atMost(SOON).until(() -> warning(second).isEmpty());
        await().atMost(SOON)
                .until(() -> first.connections().connections().toCompletableFuture().join().stream()
                        .noneMatch(each -> each.clientProperties().toString().contains(vhost)));
    }
}

package io.leveret.node.crosscluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.server.ControlFixture;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class VhostRoleChangerTest extends TwoClusters {
    private Channel withBacklog() throws Exception {
        Channel active = channel(first);
        declare(active, "q", Map.of());
        publish(active, "q", 0, 100);
        return active;
    }

    @Test
    void anActiveSideThatIsSuddenlyEmptyWipesNothing() throws Exception {
        withBacklog();
        follow(second, first);

        ok(first, "DELETE", "/vhosts/$", "");
        addVhost(first);

        awaitReason(second, "or has lost its data");
        assertThat(length(second, "q")).isEqualTo(100);
        ControlFixture.expect(
                400, "queue 'q' here has messages", ask(second, "PUT", "/standby/$", "{" + uris(first) + "}"));

        Channel active = channel(first);
        declare(active, "q", Map.of());
        publish(active, "q", 500, 502);
        ok(second, "PUT", "/standby/$", "{" + uris(first) + ",'force':true}");
        caughtUp(second);
        assertThat(setAside(second).get("q").path("messages").asInt()).isEqualTo(100);
        promote(second);
        assertThat(takeAll(second, "q")).containsExactly(500, 501);
    }

    @Test
    void aCommandOnTheWrongClusterChangesNothing() throws Exception {
        declare(channel(first), "empty", Map.of());
        addVhost(second);
        ControlFixture.expect(
                400, "does not have queue 'empty'", ask(first, "PUT", "/standby/$", "{" + uris(second) + "}"));
        ControlFixture.expect(
                400, "leads to this cluster", ask(first, "PUT", "/standby/$", "{" + uris(first) + ",'force':true}"));
        follow(second, first);
        ControlFixture.expect(
                400,
                "is passive in the other cluster",
                ask(first, "PUT", "/standby/$", "{" + uris(second) + ",'force':true}"));
        ControlFixture.expect(400, "is not passive here", ask(first, "POST", "/standby/$/switchover", "{}"));
        ControlFixture.expect(400, "already active", ask(first, "POST", "/standby/$/promote", ""));

        promote(second);
        publish(channel(second), "empty", 0, 1);

        ControlFixture.expect(400, "add --force", ask(second, "PUT", "/standby/$", "{" + uris(first) + "}"));
        assertThat(takeAll(second, "empty")).containsExactly(0);
    }

    @Test
    void followingNeedsAnAdministratorAndAValidUri() {
        ok(first, "PUT", "/users/plain", "{'password':'secret','tags':'policymaker'}");
        ok(first, "PUT", "/permissions/$/plain", "{'configure':'.*','write':'.*','read':'.*'}");
        String host = "@127.0.0.1:" + first.amqpPort;
        Map<String, String> reasons = Map.of(
                "['amqp://plain:secret" + host + "']",
                "for administrators",
                "['amqp://plain:secret2" + host + "']",
                "wrong user name or password",
                "['amqp://plain:secret" + host + "/other']",
                "names vhost 'other'",
                "['amqp://']",
                "has no host",
                "['http://plain:secret@x']",
                "is not an AMQP URI",
                "[]",
                "1 to 32",
                "'amqp://x'",
                "must be a list");

        reasons.forEach((uris, reason) -> {
            ControlFixture.Reply reply = ask(second, "PUT", "/standby/$", "{'uris':" + uris + "}");
            ControlFixture.expect(400, reason, reply);
            assertThat(reply.body()).doesNotContain("secret");
        });

        ControlFixture.expect(404, ask(second, "GET", "/vhosts/$", ""));
    }

    @Test
    void aPassiveClusterMayBeSetUpBeforeTheActiveOneAnswers() throws Exception {
        withBacklog();
        first.connections().refuseNew("not yet");

        assertThat(ok(second, "PUT", "/standby/$", "{" + uris(first) + "}")
                        .path("warning")
                        .asString())
                .contains("not yet");

        awaitReason(second, "not complete: cannot connect");
        assertThat(link(second).has("lag_ms")).isFalse();
        first.connections().resumeAccepting();
        caughtUp(second);
        assertThat(length(second, "q")).isEqualTo(100);
    }

    @Test
    void theOldSideReturnsCopiesTheDifferenceAndOffersWhatOnlyItHad() throws Exception {
        Channel old = withBacklog();
        follow(second, first);
        cutLink();
        take(old, "q", 30);
        publish(old, "q", 100, 107);
        declare(old, "onlyHere", Map.of());
        publish(old, "onlyHere", 0, 2);
        promote(second);
        assertThat(get(second, "/standby/$").path("promoted").asBoolean()).isTrue();
        Channel promoted = channel(second);
        take(promoted, "q", 20);
        publish(promoted, "q", 200, 205);
        first.connections().resumeAccepting();

        follow(first, second);

        assertThat(old.isOpen()).isFalse();
        assertThat(link(first).path("messages_moved").asInt())
                .as("10 that only this side acked, and 5 new ones")
                .isEqualTo(15);
        Map<String, JsonNode> offered = setAside(first);
        assertThat(offered.get("onlyHere").path("messages").asInt()).isEqualTo(2);
        ControlFixture.expect(503, "is passive", ask(first, "POST", "/backup/$/q/restore", "{'restore':1,'first':1}"));
        assertThat(offered.get("q").path("messages").asInt()).isEqualTo(7);

        switchOver(first, "{}");

        assertThat(takeAll(first, "q"))
                .isEqualTo(Stream.concat(numbers(20, 100).stream(), numbers(200, 205).stream())
                        .toList());
    }

    @Test
    void aPurgeAfterThePromotionDeletesNothingThatOnlyTheOldSideHad() throws Exception {
        Channel old = withBacklog();
        follow(second, first);
        promote(second);
        publish(old, "q", 100, 103);
        channel(second).queuePurge("q");

        follow(first, second);

        assertThat(length(first, "q")).isZero();
        assertThat(setAside(first).get("q").path("messages").asInt()).isEqualTo(3);
    }

    @Test
    void aSwitchoverLosesNothingInEitherDirection() throws Exception {
        Channel active = withBacklog();
        active.queueDeclare("temporary", false, false, true, Map.of());
        publish(active, "temporary", 0, 2);
        active.basicConsume("temporary", new DefaultConsumer(active));
        follow(second, first);
        take(active, "q", 10);
        publish(active, "q", 100, 110);

        switchOver(second, "{" + uris(second) + "}");

        await().until(() -> !active.isOpen());
        assertThat(active.getCloseReason().getMessage()).contains("is passive");
        assertThat(length(second, "temporary"))
                .as("an auto-delete queue outlives its disconnected consumer")
                .isEqualTo(2);
        Channel promoted = channel(second);
        assertThat(take(promoted, "q", 10)).isEqualTo(numbers(10, 20));
        publish(promoted, "q", 110, 120);

        switchOver(first, "{}");

        assertThat(get(first, "/standby/$").has("promoted")).isFalse();
        assertThat(takeAll(first, "q")).isEqualTo(numbers(20, 120));
        caughtUp(second);
        assertThat(length(second, "q")).isZero();
        assertThat(setAside(first)).isEmpty();
        assertThat(setAside(second)).isEmpty();
    }

    @Test
    void aSwitchoverWithoutAWayBackDoesNotBegin() throws Exception {
        Channel active = withBacklog();
        follow(second, first);

        Map.of("{}", "no address of this cluster", "{" + uris(first) + "}", "is not its passive cluster")
                .forEach((body, reason) -> {
                    ok(second, "POST", "/standby/$/switchover", body);
                    await().atMost(SOON)
                            .untilAsserted(() -> assertThat(link(second)
                                            .path("switchover_error")
                                            .asString(""))
                                    .contains(reason));
                });

        publish(active, "q", 100, 101);
    }

    @Test
    void publishersWaitWhileTheActiveSideYieldsAndGoOnIfItIsPromoted() throws Exception {
        Channel active = withBacklog();
        follow(second, first);
        CompletableFuture<String> blocked = new CompletableFuture<>();
        active.getConnection().addBlockedListener(blocked::complete, () -> {});
        change(first, current -> current.with(VhostReplicationState.Role.YIELDING));
        await().until(() -> get(first, "/standby/$").path("role").asString().equals("yielding"));

        active.basicPublish("", "q", null, "100".getBytes(UTF_8));

        assertThat(blocked.get(30, TimeUnit.SECONDS)).contains("switchover");
        assertThat(length(first, "q")).isEqualTo(100);
        promote(first);
        active.waitForConfirmsOrDie(SOON.toMillis());
        assertThat(takeAll(first, "q")).isEqualTo(numbers(0, 101));
    }

    @Test
    void aSwitchoverIsFinishedByALinkThatDidNotBeginIt() throws Exception {
        Channel active = withBacklog();
        follow(second, first);
        cutLink();
        publish(active, "q", 100, 105);
        long successor = second.broker()
                .store()
                .image()
                .replication(new VhostName(vhost))
                .epochBase();
        change(
                first,
                current -> current.with(VhostReplicationState.Role.PASSIVE)
                        .with(new VhostReplicationState.Pair(current.pair().id(), 1))
                        .with(new VhostReplicationState.Progress(0, successor, 0, 0)));

        first.connections().resumeAccepting();

        await().atMost(SOON)
                .until(() -> get(second, "/standby/$").path("role").asString().equals("active"));
        assertThat(takeAll(second, "q")).isEqualTo(numbers(0, 105));
    }

    @Test
    void scriptsForTheShovelOfRelease030KeepWorking() throws Exception {
        Channel active = withBacklog();
        active.queueDeclare("amq.standby", true, false, false, Map.of());
        addVhost(second);
        Channel passive = channel(second);
        declare(passive, "q", Map.of());
        publish(passive, "q", 900, 903);

        ok(
                second,
                "PUT",
                "/parameters/shovel/$/standby",
                "{'value':{'src-uri':'amqp://guest:guest@127.0.0.1:" + first.amqpPort + "/" + vhost
                        + "','src-queue':'amq.standby','src-definitions-uri':'http://guest:guest@127.0.0.1:"
                        + first.port + "','dest-uri':'amqp:///" + vhost + "'}}");

        await().atMost(SOON).until(() -> get(second, "/parameters/shovel/$").isEmpty());
        caughtUp(second);
        assertThat(first.broker().store().image().internalQueues(new VhostName(vhost)))
                .isEmpty();
        assertThat(setAside(second).get("q").path("messages").asInt()).isEqualTo(3);
        JsonNode shovel = get(second, "/shovels/$").path(0);
        assertThat(shovel.path("state").asString()).isEqualTo("running");
        assertThat(shovel.path("messages_waiting").asInt(-1)).isZero();
        assertThat(shovel.has("lag_seconds")).isTrue();
        ok(second, "DELETE", "/parameters/shovel/$/standby", "");
        assertThat(takeAll(second, "q")).isEqualTo(numbers(0, 100));
    }
}

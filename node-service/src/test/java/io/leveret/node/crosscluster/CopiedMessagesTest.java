package io.leveret.node.crosscluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.runtime.MessagePool;
import io.leveret.testing.ErrorLines;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class CopiedMessagesTest extends TwoClusters {
    @Test
    void theBacklogIsCopiedWithoutBeingConsumedAndAcksFollow() throws Exception {
        Channel active = channel(first);
        declare(active, "backlog", Map.of());
        publish(active, "backlog", 0, 10_000);

        follow(second, first);

        assertThat(length(first, "backlog")).isEqualTo(10_000);
        assertThat(length(second, "backlog")).isEqualTo(10_000);
        take(active, "backlog", 300);
        GetResponse unacked = active.basicGet("backlog", false);
        active.queuePurge("backlog");
        publish(active, "backlog", 10_000, 10_010);
        caughtUp(second);
        JsonNode copy = get(second, "/standby/$").path("queues").path(0);
        assertThat(copy.path("messages").asInt()).isEqualTo(11);
        assertThat(copy.path("messages_waiting").asInt(-1)).isZero();

        promote(second);

        Channel promoted = channel(second);
        publish(promoted, "backlog", 10_010, 10_012);
        GetResponse again = promoted.basicGet("backlog", true);
        assertThat(again.getBody()).isEqualTo(unacked.getBody());
        assertThat(again.getEnvelope().isRedeliver()).isTrue();
        assertThat(takeAll(second, "backlog")).isEqualTo(numbers(10_000, 10_012));
    }

    @Test
    void aPassiveQueueCanBeBrowsedButNotChanged() throws Exception {
        Channel active = channel(first);
        declare(active, "orders", Map.of());
        publish(active, "orders", 0, 100);
        follow(second, first);
        publish(active, "orders", 100, 200);
        caughtUp(second);

        JsonNode page =
                ok(second, "POST", "/queues/$/orders/browse", "{'count':9,'truncate':9,'filter':{'body':'199'}}");

        assertThat(page.at("/messages/0/position").asInt()).isEqualTo(199);
        String delete = "{'action':'delete','ids':[" + page.at("/messages/0/id") + "]}";
        assertThat(ask(second, "POST", "/queues/$/orders/extended-moves", delete)
                        .body())
                .contains("passive");
        promote(second);
        assertThat(takeAll(second, "orders")).isEqualTo(numbers(0, 200));
    }

    @Test
    void countsAndDueTimesFollowOnceBothClustersSupportThem() throws Exception {
        Channel active = channel(first);
        for (Feature feature : List.of(Feature.CONSUMER_CLAIMS, Feature.DELAYED_RETRY)) {
            first.define(FeatureFlags.changeToEnable(feature.flag()));
        }
        declare(active, "jobs", Map.of("x-delayed-retry-type", "returned", "x-delayed-retry-min", 3_600_000));
        publish(active, "jobs", 0, 3);
        active.basicNack(active.basicGet("jobs", false).getEnvelope().getDeliveryTag(), false, true);
        follow(second, first);
        assertThat(length(second, "jobs")).isEqualTo(3);

        for (Feature feature : List.of(Feature.CONSUMER_CLAIMS, Feature.DELAYED_RETRY)) {
            second.define(FeatureFlags.changeToEnable(feature.flag()));
        }
        await().atMost(SOON).until(() -> length(second, "jobs") == 2);
        active.basicReject(active.basicGet("jobs", false).getEnvelope().getDeliveryTag(), true);
        await().atMost(SOON).until(() -> active.messageCount("jobs") == 2);
        switchOver(second, "{" + uris(second) + "}");

        GetResponse rejected = channel(second).basicGet("jobs", true);
        assertThat(rejected.getProps().getHeaders()).containsEntry("x-delivery-count", 1L);
        assertThat(takeAll(second, "jobs")).containsExactly(2);
        assertThat(channel(second).queuePurge("jobs").getMessageCount()).isOne();
    }

    @Test
    void aBacklogWaitsForMemory() throws Exception {
        Channel active = channel(first);
        declare(active, "backlog", Map.of());
        for (int i = 0; i < 20; i++) {
            active.basicPublish("", "backlog", MessageProperties.PERSISTENT_BASIC, new byte[500_000]);
        }
        active.waitForConfirmsOrDie(SOON.toMillis());
        MessagePool pool = second.broker().memory();

        try (MessagePool.Share overdrawn = pool.share(MessagePool.Use.JOBS);
                MessagePool.Share other = pool.share(MessagePool.Use.JOBS)) {
            overdrawn.forceAcquire(pool.limit(MessagePool.Use.JOBS));
            other.forceAcquire(pool.limit(MessagePool.Use.JOBS));
            ok(second, "PUT", "/standby/$", "{" + uris(first) + "}");
            awaitReason(second, "hold the memory for the backlog");
        }

        caughtUp(second);
        assertThat(length(second, "backlog")).isEqualTo(20);
    }

    @Test
    void aQueueWithALengthLimitStopsNothing() throws Exception {
        follow(second, first);
        Channel active = channel(first);
        declare(active, "jobs", Map.of("x-max-length", 10, "x-overflow", "reject-publish"));
        declare(active, "orders", Map.of());
        for (int i = 0; i < 30; i += 10) {
            publish(active, "jobs", i, i + 10);
            caughtUp(second);
            for (int out = 0; out < 10; out++) {
                active.basicGet("jobs", false);
            }
        }
        publish(active, "orders", 0, 2_000);
        caughtUp(second);

        assertThat(length(second, "jobs"))
                .as("unacked messages do not count for the limit")
                .isEqualTo(30);
        assertThat(length(second, "orders")).isEqualTo(2_000);
    }

    @Test
    void propertiesPrioritiesAndLargeBodiesArrive() throws Exception {
        String queue = "gr\u00fc\u00dfe / <b> %2f";
        Channel active = channel(first);
        declare(active, queue, Map.of("x-max-priority", 5));
        byte[] large = new byte[9_000_001];
        new Random(1).nextBytes(large);
        AMQP.BasicProperties urgent = new AMQP.BasicProperties.Builder()
                .priority(4)
                .messageId("m")
                .userId("guest")
                .headers(Map.of("bytes", new byte[] {0, -1}))
                .build();
        active.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, large);
        active.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, large);
        active.basicPublish("", queue, urgent, new byte[0]);
        active.waitForConfirmsOrDie(SOON.toMillis());

        follow(second, first);
        promote(second);

        Channel promoted = channel(second);
        GetResponse next = promoted.basicGet(queue, true);
        assertThat(next.getProps().getMessageId()).isEqualTo("m");
        assertThat(next.getProps().getUserId()).isEqualTo("guest");
        assertThat((byte[]) next.getProps().getHeaders().get("bytes")).containsExactly(0, -1);
        assertThat(next.getEnvelope().getRoutingKey()).isEqualTo(queue);
        assertThat(Arrays.equals(promoted.basicGet(queue, true).getBody(), large))
                .isTrue();
        assertThat(Arrays.equals(promoted.basicGet(queue, true).getBody(), large))
                .isTrue();
    }

    @Test
    void onlyTheActiveSideExpiresAndDelays() throws Exception {
        follow(second, first);
        Channel active = channel(first);
        declare(active, "dead", Map.of());
        declare(
                active,
                "short",
                Map.of("x-message-ttl", 8_000, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
        declare(active, "later", Map.of("x-queue-type", "quorum"));
        active.exchangeDeclare("delays", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        active.queueBind("later", "delays", "");
        publish(active, "short", 0, 1);
        active.basicReject(active.basicGet("short", false).getEnvelope().getDeliveryTag(), false);
        publish(active, "short", 1, 2);
        active.basicPublish(
                "delays",
                "",
                new AMQP.BasicProperties.Builder()
                        .headers(Map.of("x-delay", 8_000))
                        .build(),
                "7".getBytes(UTF_8));
        active.waitForConfirmsOrDie(SOON.toMillis());
        await().until(() -> active.messageCount("dead") > 0);
        caughtUp(second);
        cutLink();
        Channel passive = channel(second);
        List<Long> copied =
                List.of(passive.messageCount("short"), passive.messageCount("dead"), passive.messageCount("later"));

        await().atMost(SOON).until(() -> active.messageCount("dead") == 2 && active.messageCount("later") == 1);

        assertThat(List.of(passive.messageCount("short"), passive.messageCount("dead"), passive.messageCount("later")))
                .isEqualTo(copied);
        promote(second);
        // Sooner than if their times began again. On a slow machine the cut may have caught a move, which then repeats.
        await().atMost(Duration.ofMillis(7_500))
                .until(() -> passive.messageCount("dead") >= 2 && passive.messageCount("later") >= 1);
        assertThat(takeAll(second, "dead")).containsOnly(0, 1);
        assertThat(takeAll(second, "later")).containsOnly(7);
    }

    /** The queues become active one after the other, and the first ones expire their messages at once. */
    @Test
    void deadLettersOfAPromotionWaitForTheirTarget() throws Exception {
        int sources = 200;
        Channel active = channel(first);
        for (int i = 0; i < sources; i++) {
            declare(active, "q" + i, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "z"));
        }
        declare(active, "z", Map.of());
        follow(second, first);
        AMQP.BasicProperties shortLived =
                new AMQP.BasicProperties.Builder().expiration("2000").build();
        for (int i = 0; i < sources; i++) {
            active.basicPublish("", "q" + i, shortLived, String.valueOf(i).getBytes(UTF_8));
        }
        active.waitForConfirmsOrDie(SOON.toMillis());
        caughtUp(second);
        cutLink();
        await().atMost(SOON).until(() -> active.messageCount("z") == sources);

        promote(second);

        Channel promoted = channel(second);
        Set<Integer> arrived = new HashSet<>();
        await().atMost(SOON).untilAsserted(() -> {
            arrived.addAll(take(promoted, "z", Integer.MAX_VALUE));
            assertThat(arrived).hasSize(sources);
        });
    }

    @Test
    void afterAnOutageOnlyTheDifferenceIsSent() throws Exception {
        Channel active = channel(first);
        declare(active, "q", Map.of());
        publish(active, "q", 0, 1_000);
        follow(second, first);
        cutLink();
        assertThat(link(second).has("messages_waiting"))
                .as("unknown is not zero")
                .isFalse();
        take(active, "q", 400);
        publish(active, "q", 1_000, 1_050);

        first.connections().resumeAccepting();
        caughtUp(second);

        assertThat(link(second).path("messages_moved").asInt()).isEqualTo(1_050);
        promote(second);
        assertThat(takeAll(second, "q")).isEqualTo(numbers(400, 1_050));
    }

    @Test
    void aQueueThatWasDeclaredAgainHasOnlyItsNewMessages() throws Exception {
        Channel active = channel(first);
        declare(active, "q", Map.of());
        publish(active, "q", 0, 10);
        follow(second, first);
        for (int from : new int[] {100, 200}) {
            cutLink();
            active.queueDelete("q");
            declare(active, "q", Map.of());
            publish(active, "q", from, from + 5);
            first.connections().resumeAccepting();
            caughtUp(second);
        }

        promote(second);

        assertThat(takeAll(second, "q")).isEqualTo(numbers(200, 205));
        assertThat(setAside(second)).isEmpty();
    }

    @Test
    void anAlarmStopsAdditionsOnlyOnThePassiveSide() throws Exception {
        Channel active = channel(first);
        declare(active, "q", Map.of());
        publish(active, "q", 0, 10);
        follow(second, first);
        Channel passive = channel(second);
        try {
            second.connections().block("low on disk");
            awaitReason(second, "low on disk");
            publish(active, "q", 10, 13);
            take(active, "q", 6);
            await().atMost(SOON).until(() -> passive.messageCount("q") == 4);
            await().atMost(SOON)
                    .until(() -> link(second).path("messages_waiting").asInt(0) == 3);
            first.connections().block("low on memory");
            second.connections().unblock();
            caughtUp(second);
        } finally {
            first.connections().unblock();
            second.connections().unblock();
        }
        assertThat(passive.messageCount("q")).isEqualTo(7);
    }

    @Test
    void aBrokenQueueIsNamedAndHarmsNoOther() throws Exception {
        ErrorLines.expect("is out of service on this node");
        Channel active = channel(first);
        declare(active, "broken", Map.of());
        declare(active, "whole", Map.of());
        publish(active, "broken", 0, 3);
        follow(second, first);

        first.breakQueue(QueueName.of(vhost, "broken"));
        publish(active, "whole", 0, 5);

        awaitReason(second, "queue 'broken': in the active cluster");
        Channel passive = channel(second);
        await().atMost(SOON).until(() -> passive.messageCount("whole") == 5);
        assertThat(passive.messageCount("broken")).isEqualTo(3);
    }
}

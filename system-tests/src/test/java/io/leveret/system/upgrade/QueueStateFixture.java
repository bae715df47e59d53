package io.leveret.system.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * A group of idle queues with waiting retries, deduplication keys, a pause, and pending dead letters of each reason.
 * Half of the dead-letter targets are missing, and the others are full.
 */
final class QueueStateFixture {
    private static final List<String> IDS =
            IntStream.range(0, 10).mapToObj(i -> "m" + i).toList();
    private static final int DAY_MILLIS = 86_400_000;
    private static final int TARGET_CAPACITY = 3;
    private static final String RETRYING = "retrying";
    private static final String DEDUPLICATING = "deduplicating";
    private static final String PAUSED = "paused";
    private static final Source REJECTED = new Source("rejected", true, Map.of());
    private static final Source EXHAUSTED = new Source(
            "delivery_limit",
            false,
            Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", 1, "x-delivery-limit", 0));
    private static final List<Source> SOURCES = List.of(
            REJECTED,
            EXHAUSTED,
            new Source("expired", false, Map.of("x-message-ttl", 0)),
            new Source("maxlen", true, Map.of("x-max-length", 0)));

    private final Cluster cluster;
    private final String prefix;
    private final String queueType;
    private final List<String> queues = new ArrayList<>();
    private final List<String> retries;

    /** A queue that is named after the reason of its dead letters. */
    private record Source(String reason, boolean hasTarget, Map<String, Object> arguments) {
        String target() {
            return reason + (hasTarget ? ".full" : ".missing");
        }

        int pendingCount() {
            return IDS.size() - (hasTarget ? TARGET_CAPACITY : 0);
        }
    }

    /** Limits the length of the targets. Must be called before the first fixture is created. */
    static void limitTargets(Cluster cluster) throws Exception {
        cluster.ctlOrFail(1, "set_operator_policy", "full", "full$", "{\"max-length\":" + TARGET_CAPACITY + "}");
    }

    /** Lifts the targets' limit, and ends the retry delays of all fixtures. */
    static void removeLimitsAndDelays(Cluster cluster) throws Exception {
        cluster.ctlOrFail(1, "clear_operator_policy", "full");
        cluster.ctlOrFail(
                1, "set_policy", "due", RETRYING + "$", "{\"inherit\":true,\"delayed-retry-type\":\"disabled\"}");
    }

    /** Declares and fills the queues on the given node. */
    QueueStateFixture(Cluster cluster, int node, String prefix, String queueType) throws Exception {
        this.cluster = cluster;
        this.prefix = prefix;
        this.queueType = queueType;
        try (Connection connection = cluster.connect(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            declareAndFill(channel, RETRYING, Map.of("x-delayed-retry-type", "all", "x-delayed-retry-min", DAY_MILLIS));
            declareAndFill(
                    channel,
                    DEDUPLICATING,
                    Map.of(
                            "x-message-deduplication",
                            true,
                            "x-deduplication-header",
                            "message_id",
                            "x-cache-ttl",
                            DAY_MILLIS));
            declareAndFill(channel, PAUSED, Map.of());
            for (Source source : SOURCES) {
                createSource(channel, source);
            }
            for (int i = 0; i < IDS.size(); i++) {
                channel.basicReject(get(channel, RETRYING).getEnvelope().getDeliveryTag(), true);
                channel.basicReject(
                        get(channel, EXHAUSTED.reason()).getEnvelope().getDeliveryTag(), true);
                channel.basicReject(
                        get(channel, REJECTED.reason()).getEnvelope().getDeliveryTag(), false);
            }
            // The keys must outlive their messages.
            drain(channel, DEDUPLICATING, IDS);
        }
        assertThat(cluster.api("PUT", path(PAUSED) + "/pause", "{}").status()).isEqualTo(204);
        retries = await().until(this::browseRetries, found -> found.size() == IDS.size());
    }

    private void createSource(Channel channel, Source source) throws Exception {
        if (source.hasTarget()) {
            declare(channel, source.target(), Map.of("x-overflow", "reject-publish"));
        }
        Map<String, Object> arguments = new HashMap<>(source.arguments());
        arguments.put("x-dead-letter-exchange", "");
        arguments.put("x-dead-letter-routing-key", name(source.target()));
        arguments.put("x-dead-letter-strategy", "at-least-once");
        declareAndFill(channel, source.reason(), arguments);
    }

    void moveLeadersTo(int node) throws Exception {
        for (String queue : queues) {
            Leaders.ensureOn(cluster, queue, node);
        }
    }

    /** Rejects the messages that a new leader delivers again, which it may until pending_dead_letters is enabled. */
    void repeatRejections(Channel channel) {
        await().pollDelay(Duration.ZERO).untilAsserted(() -> {
            GetResponse response;
            while ((response = channel.basicGet(name(REJECTED.reason()), false)) != null) {
                assertThat(response.getEnvelope().isRedeliver())
                        .as(name(REJECTED.reason()))
                        .isTrue();
                channel.basicReject(response.getEnvelope().getDeliveryTag(), false);
            }
            verifyPending(REJECTED);
        });
    }

    /** Checks that the state is unchanged, and that no queue delivers. The channel must be in confirm mode. */
    void verify(Channel channel) throws Exception {
        await().pollDelay(Duration.ZERO).untilAsserted(() -> {
            assertThat(browseRetries()).as(name(RETRYING)).isEqualTo(retries);
            for (Source source : SOURCES) {
                verifyPending(source);
            }
        });
        publish(channel, DEDUPLICATING, IDS);
        assertThat(channel.messageCount(name(PAUSED))).as(name(PAUSED)).isEqualTo(IDS.size());
        for (String queue : List.of(RETRYING, DEDUPLICATING, PAUSED)) {
            verifyNoDelivery(channel, queue);
        }
        for (Source source : SOURCES) {
            verifyNoDelivery(channel, source.reason());
        }
    }

    private void verifyPending(Source source) throws Exception {
        JsonNode queue = cluster.get(path(source.reason()));
        assertThat(queue.path("messages_dead_lettering").asInt(-1))
                .as("pending dead letters of %s", queue)
                .isEqualTo(source.pendingCount());
    }

    private void verifyNoDelivery(Channel channel, String queue) throws IOException {
        assertThat(channel.basicGet(name(queue), false)).as(name(queue)).isNull();
    }

    /** Returns the id, delivery count and due time of each waiting retry. */
    private List<String> browseRetries() throws Exception {
        return cluster.get(path(RETRYING) + "/messages?state=retrying").path("messages").values().stream()
                .map(message -> message.required("id") + " " + message.required("delivery_count") + " "
                        + message.required("due_at"))
                .toList();
    }

    /** Resumes the paused queue, and declares the missing targets. */
    void unblock(Channel channel) throws Exception {
        assertThat(cluster.api("PUT", path(PAUSED) + "/resume", "").status()).isEqualTo(204);
        for (Source source : SOURCES) {
            if (!source.hasTarget()) {
                declare(channel, source.target(), Map.of());
            }
        }
    }

    /** Checks that each message arrives once, after {@link #unblock} and {@link #removeLimitsAndDelays}. */
    void drainAndVerify(Channel channel) throws Exception {
        drain(channel, PAUSED, IDS);
        assertThat(drain(channel, RETRYING, IDS))
                .as(name(RETRYING))
                .allSatisfy(properties -> assertThat(properties.getHeaders()).containsEntry("x-delivery-count", 1L));
        publish(channel, DEDUPLICATING, List.of("new"));
        drain(channel, DEDUPLICATING, List.of("new"));
        for (Source source : SOURCES) {
            await(name(source.reason()) + " is empty")
                    .until(() ->
                            cluster.get(path(source.reason())).path("messages").asInt(-1) == 0);
            assertThat(drain(channel, source.target(), IDS))
                    .as(name(source.target()))
                    .extracting(
                            properties -> String.valueOf(properties.getHeaders().get("x-first-death-reason")))
                    .containsOnly(source.reason());
        }
    }

    private List<AMQP.BasicProperties> drain(Channel channel, String queue, List<String> ids) throws IOException {
        List<GetResponse> responses = new ArrayList<>();
        for (int i = 0; i < ids.size(); i++) {
            GetResponse response = get(channel, queue);
            channel.basicAck(response.getEnvelope().getDeliveryTag(), false);
            responses.add(response);
        }
        assertThat(responses)
                .as(name(queue))
                .extracting(response -> new String(response.getBody(), StandardCharsets.UTF_8))
                .containsExactlyInAnyOrderElementsOf(ids);
        verifyNoDelivery(channel, queue);
        return responses.stream().map(GetResponse::getProps).toList();
    }

    private GetResponse get(Channel channel, String queue) {
        return await("a message of " + name(queue))
                .pollDelay(Duration.ZERO)
                .until(() -> channel.basicGet(name(queue), false), Objects::nonNull);
    }

    private void declareAndFill(Channel channel, String queue, Map<String, Object> arguments) throws Exception {
        declare(channel, queue, arguments);
        publish(channel, queue, IDS);
    }

    private void declare(Channel channel, String queue, Map<String, Object> arguments) throws IOException {
        Map<String, Object> typed = new HashMap<>(arguments);
        typed.put("x-queue-type", queueType);
        queues.add(channel.queueDeclare(name(queue), true, false, false, typed).getQueue());
    }

    private void publish(Channel channel, String queue, List<String> ids) throws Exception {
        for (String id : ids) {
            AMQP.BasicProperties properties = MessageProperties.MINIMAL_PERSISTENT_BASIC
                    .builder()
                    .messageId(id)
                    .build();
            channel.basicPublish("", name(queue), properties, id.getBytes(StandardCharsets.UTF_8));
        }
        channel.waitForConfirmsOrDie(60_000);
    }

    private String name(String queue) {
        return prefix + "." + queue;
    }

    private String path(String queue) {
        return "/api/queues/%2F/" + name(queue);
    }
}

package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.DUP;
import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V3_1;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.MAXIMUM_QOS;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** QoS 2 publishes in persistent sessions. An AMQP queue shows what was routed. */
class ExactlyOncePublishTest extends MqttFixture {
    private Channel amqp;

    @Override
    Map<String, String> settings(Path directory) {
        return Map.of();
    }

    @BeforeEach
    void bindQueue() throws Exception {
        amqp = amqp();
        bind("all", Map.of());
    }

    private void bind(String queue, Map<String, Object> arguments) throws IOException {
        amqp.queueDeclare(queue, true, false, false, arguments);
        amqp.queueBind(queue, "amq.topic", "t");
    }

    private List<String> take(String queue) throws IOException {
        List<String> payloads = new ArrayList<>();
        for (GetResponse next = amqp.basicGet(queue, true); next != null; next = amqp.basicGet(queue, true)) {
            payloads.add(new String(next.getBody(), UTF_8));
        }
        return payloads;
    }

    private MqttClient resume(int level) throws IOException {
        return socket(level).connect("c", false, SESSION_EXPIRY.of(600));
    }

    private static void send(MqttClient client, int id, String payload, int options) throws IOException {
        client.sendPublish(id, "t", payload.getBytes(UTF_8), 2 | options);
    }

    private static int publish(MqttClient client, String payload, int options) throws IOException {
        send(client, 7, payload, options);
        return client.expect(Type.PUBREC).code();
    }

    private static int release(MqttClient client) throws IOException {
        client.sendAck(Type.PUBREL, 7, 0);
        return client.expect(Type.PUBCOMP).code();
    }

    @Test
    void acceptsWillAndAdvertisesNoMaximum() throws Exception {
        MqttClient subscriber = subscriber("t", 2);
        MqttClient device = socket(V5).withWill("t", "gone", 2);
        MqttPacket response = device.tryConnect("c", false, SESSION_EXPIRY.of(600));
        assertThat(response.code()).isZero();
        assertThat(response.property(MAXIMUM_QOS)).isEmpty();
        device.close();
        assertThat(subscriber.receive().qos()).isEqualTo(2);
        resume(V5);
        assertThat(take("all")).containsExactly("gone");
    }

    @ParameterizedTest
    @ValueSource(ints = {V3_1, V3_1_1, V5})
    void ignoresResendOnLaterConnectionsUntilRelease(int level) throws Exception {
        try (MqttClient dropped = resume(level)) {
            publish(dropped, "m", 0);
        }
        publish(resume(level), "m", DUP);
        publish(resume(level), "m", 0);
        assertThat(release(resume(level))).isZero();
        assertThat(take("all")).containsExactly("m");

        publish(resume(level), "m", DUP);
        assertThat(take("all")).containsExactly("m");
    }

    @Test
    void storesIdsOfConnectionThatEndsBeforeAnyPubrec() throws Exception {
        List<String> payloads =
                IntStream.range(0, 600).mapToObj(String::valueOf).toList();
        MqttClient client = resume(V3_1_1);
        for (int attempt = 0; attempt < 4; attempt++) {
            for (int i = 0; i < 150 * (attempt + 1); i++) {
                send(client, i + 1, payloads.get(i), attempt == 0 ? 0 : DUP);
            }
            if (attempt % 2 == 0) {
                client.close();
            }
            client = resume(V3_1_1);
        }
        for (int i = 0; i < payloads.size(); i++) {
            send(client, i + 1, payloads.get(i), DUP);
        }
        for (int i = 0; i < payloads.size(); i++) {
            assertThat(client.expect(Type.PUBREC).id()).isEqualTo(i + 1);
        }
        assertThat(take("all")).isEqualTo(payloads);
    }

    @Test
    void acknowledgesInOrderWhilePublishIsPending() throws Exception {
        MqttClient client = resume(V5);
        send(client, 7, "a", 0);
        client.sendPublish(8, "t", "b".getBytes(UTF_8), 1);
        send(client, 7, "a", DUP);
        send(client, 9, "c", 0);
        client.sendAck(Type.PUBREL, 9, 0);
        for (Type type : List.of(Type.PUBREC, Type.PUBACK, Type.PUBREC, Type.PUBREC, Type.PUBCOMP)) {
            assertThat(client.expect(type).code()).isZero();
        }
        client = resume(V5);
        send(client, 9, "c", 0);
        client.expect(Type.PUBREC);
        assertThat(take("all")).containsExactly("a", "b", "c", "c");
    }

    @Test
    void completesMoreCopiesThanMayBePending() throws Exception {
        int count = 2_000;
        for (int i = 0; i < 40; i++) {
            bind("copy" + i, Map.of());
        }
        MqttClient client = resume(V5);
        for (int id = 1; id <= count; id++) {
            send(client, id, "", 0);
        }
        for (int id = 1; id <= count; id++) {
            assertThat(client.expect(Type.PUBREC).id()).isEqualTo(id);
        }
        assertThat(amqp.messageCount("copy0")).isEqualTo(count);
    }

    @Test
    void completesMoreExchangesThanMayBePending() throws Exception {
        int count = 10_000;
        MqttClient client = resume(V5);
        for (int id = 1; id <= count; id++) {
            send(client, id, "", 0);
        }
        for (int id = 1; id <= count; id++) {
            assertThat(client.expect(Type.PUBREC).id()).isEqualTo(id);
        }
        client = resume(V5);
        for (int id = 1; id <= count; id++) {
            client.sendAck(Type.PUBREL, id, 0);
        }
        for (int id = 1; id <= count; id++) {
            MqttPacket response = client.expect(Type.PUBCOMP);
            assertThat(List.of(response.id(), response.code())).containsExactly(id, 0);
        }
        assertThat(amqp.messageCount("all")).isEqualTo(count);
    }

    @Test
    void routesOtherMessageUnderIdOfEarlierConnection() throws Exception {
        publish(resume(V3_1_1), "before the reboot", 0);
        publish(resume(V3_1_1), "after it", 0);
        publish(resume(V3_1_1), "after it", DUP);
        assertThat(take("all")).containsExactly("before the reboot", "after it");
    }

    @Test
    void cleanStartDiscardsIds() throws Exception {
        publish(resume(V5), "m", 0);
        MqttClient client = client("c", SESSION_EXPIRY.of(600));
        assertThat(release(client)).isEqualTo(0x92);
        publish(client, "m", 0);
        publish(client("c", SESSION_EXPIRY.of(600)), "m", 0);
        assertThat(take("all")).containsExactly("m", "m", "m");
    }

    @Test
    void keepsIdsForSessionThatResumesWithoutExpiry() throws Exception {
        publish(resume(V5), "m", 0);
        MqttClient client = persistent("c", 0);
        publish(client, "m", DUP);
        assertThat(release(client)).isZero();
        publish(client, "m", 0);
        assertThat(take("all")).containsExactly("m", "m");
    }

    private void bindFullQueue() throws IOException {
        bind("full", Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        client("filler").publish("t", "filler", 1);
        take("all");
    }

    @Test
    void resendsRefusedPublishOnlyWhereItIsOwed() throws Exception {
        bindFullQueue();
        for (int options : List.of(RETAIN, RETAIN | DUP)) {
            MqttClient client = resume(V3_1_1);
            send(client, 7, "m", options);
            client.expect(Type.CLOSED);
        }
        client("other").publish("t", "newer", 1 | RETAIN);
        assertThat(take("full")).containsExactly("filler");

        publish(resume(V3_1_1), "m", RETAIN | DUP);

        assertThat(take("full")).containsExactly("m");
        assertThat(take("all")).containsExactly("m", "newer");
        assertThat(subscriber("t", 1).receive().text()).isEqualTo("newer");
    }

    @Test
    void reportedRefusalFreesId() throws Exception {
        bindFullQueue();
        assertThat(publish(resume(V5), "m", 0)).isEqualTo(0x83);
        take("full");
        assertThat(publish(resume(V5), "m", 0)).isZero();
        assertThat(take("full")).containsExactly("m");
        assertThat(take("all")).containsExactly("m", "m");
    }
}

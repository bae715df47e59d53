package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.REASON_STRING;
import static io.leveret.testing.MqttProperty.RESPONSE_TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With {@code LEVERET_MQTT_LITERAL_TOPICS}, dots and stars are ordinary characters. */
class MqttLiteralTopicsTest extends MqttFixture {
    @Override
    Map<String, String> settings(Path directory) {
        return Map.of("LEVERET_MQTT_LITERAL_TOPICS", "true");
    }

    @ParameterizedTest
    @CsvSource({
        "hosts/+/state, hosts/10.0.0.7/state, hosts/10/0/state",
        "spBv1.0/#, spBv1.0/plant/NBIRTH/edge, spBv1/0/plant",
        "a/*, a/*, a/b",
        "a%2Eb, a%2Eb, a.b",
        "$share/g.1/a.b/+, a.b/c.d, a/b/c"
    })
    void matchesAndDeliversTheTopicAsPublished(String filter, String topic, String other) throws Exception {
        MqttClient reader = subscriber(filter, 1);
        MqttClient publisher = client("p");

        assertThat(publisher.publish(other, "no", 1)).isEqualTo(0x10);
        publisher.publish(topic, "yes", 1);

        assertThat(reader.receive().topic()).isEqualTo(topic);
        assertThat(reader.unsubscribe(filter)).isZero();
    }

    @Test
    void retainsTopicsThatDifferInADotSeparately() throws Exception {
        MqttClient publisher = client("p");
        publisher.publish("firmware/1.2", "dot", 1 | RETAIN);
        publisher.publish("firmware/1/2", "slash", 1 | RETAIN);

        assertThat(receive(subscriber("firmware/#", 1), 2)).containsExactlyInAnyOrder("dot", "slash");
        assertThat(subscriber("firmware/+", 1).receive().topic()).isEqualTo("firmware/1.2");
        assertThat(get("retained-messages/@?filter=firmware%2F1.2").findValuesAsString("topic"))
                .containsExactly("firmware/1.2");
        request("DELETE", "retained-messages/@/firmware%2F1.2", "");
        assertThat(get("retained-messages/@").findValuesAsString("topic")).containsExactly("firmware/1/2");
    }

    @Test
    void escapesWillsAndResponseTopics() throws Exception {
        MqttClient reader = subscriber("gone/+", 1);
        Channel amqp = amqp();
        String tap = amqp.queueDeclare().getQueue();
        amqp.queueBind(tap, "amq.topic", "ask.v1%2E0");

        socket(V5)
                .withWill("gone/a.b", "bye", 1, RESPONSE_TOPIC.of("r/1.*"))
                .connect("d", true)
                .close();
        client("p").publish("ask/v1.0", "?", 1, RESPONSE_TOPIC.of("r/1.2"));

        MqttPacket will = reader.receive();
        assertThat(will.topic()).isEqualTo("gone/a.b");
        assertThat(will.property(RESPONSE_TOPIC)).isEqualTo("r/1.*");
        GetResponse asked = amqp.basicGet(tap, true);
        assertThat(asked.getProps().getHeaders().get("x-reply-to-topic")).hasToString("r.1%2E2");
    }

    @ParameterizedTest
    @CsvSource({
        "a.1%2E2, a/1.2, a/1.2",
        "a.50%, a/50%, a/50%",
        "a.%2A, a/*, a/*",
        "a.*, a/+, a/*",
        "a.%2e, a/%2e, a/%2e"
    })
    void decodesTheKeysOfOtherProtocols(String key, String filter, String topic) throws Exception {
        MqttClient reader = subscriber(filter, 0);

        amqp().basicPublish("amq.topic", key, null, new byte[1]);
        assertThat(reader.receive().topic()).isEqualTo(topic);

        Socket stomp = closeLater(new Socket(InetAddress.getLoopbackAddress(), stompPort));
        stomp.getOutputStream()
                .write(("CONNECT\naccept-version:1.2\nlogin:guest\npasscode:guest\nhost:" + vhost + "\n\n\0"
                                + "SEND\ndestination:/topic/" + key + "\n\nm\0")
                        .getBytes(UTF_8));
        assertThat(reader.receive().topic()).isEqualTo(topic);
    }

    @Test
    void refusesWhatIsTooLongOnceEscaped() throws Exception {
        String topic = ".".repeat(86);
        MqttClient client = client("p");
        assertThat(client.subscribe(topic, 0)).isEqualTo(0x8f);
        assertThat(socket(V5).withWill(topic, "", 0).tryConnect("w", true).code())
                .isEqualTo(0x90);

        client.publish(topic, "", 0);

        MqttPacket error = client.expect(Type.DISCONNECT);
        assertThat(error.code()).isEqualTo(0x90);
        assertThat(error.property(REASON_STRING)).contains("255 bytes as a routing key");
    }

    @Test
    void explainsRoutesInTheClientsTerms() throws Exception {
        client("reader").subscribe("v1.0/*/+", 1);

        assertThat(request("POST", "exchanges/@/amq.topic/explain-route", "{'mqtt_topic':'v1.0/*/a.b'}"))
                .contains("v1%2E0.%2A.a%2Eb", "subscribes to 'v1.0/*/+'");
    }

    @ParameterizedTest
    @CsvSource({"{client_id}, 10.0.0.7", "{client_id}, *", "{username}, ann.lee"})
    void escapesTheVariablesOfTopicPermissions(String variable, String level) throws Exception {
        request("PUT", "users/ann.lee", "{'password':'pw','tags':''}");
        request("PUT", "permissions/@/ann.lee", "{'configure':'.*','write':'.*','read':'.*'}");
        request(
                "PUT",
                "topic-permissions/@/ann.lee",
                "{'exchange':'amq.topic','write':'^%1$s[.]','read':'^%1$s[.]'}".formatted(variable));
        MqttClient client = socket(V5).withLogin(vhost + ":ann.lee", "pw").connect(level, true);

        assertThat(client.subscribe(level + "/#", 1)).isEqualTo(1);
        client.publish(level + "/state", "up", 1);
        assertThat(client.receive().topic()).isEqualTo(level + "/state");
        assertThat(client.subscribe(level.replace('.', '/').replace('*', '+') + "/#", 1))
                .isEqualTo(0x87);
    }
}

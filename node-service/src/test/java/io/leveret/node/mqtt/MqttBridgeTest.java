package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V3_1_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A Mosquitto bridge with {@code try_private} sets the highest bit of its protocol level. */
class MqttBridgeTest extends MqttFixture {
    @Override
    Map<String, String> settings(Path directory) {
        return Map.of();
    }

    @ParameterizedTest
    @CsvSource({"3, 0", "4, 0", "4, 1", "4, 2"})
    void getsTheRetainFlagButNoEchoAlsoAfterResuming(int level, int qos) throws Exception {
        MqttClient bridge = bridge(level);
        assertThat(bridge.expect(Type.CONNACK).code()).isZero();
        bridge.subscribe("#", qos);
        assertBridged(bridge);
        bridge.disconnect();

        bridge = bridge(level);
        bridge.expect(Type.CONNACK);
        assertBridged(bridge);
    }

    @Test
    void optionsFollowTheConnectionThatResumesTheSession() throws Exception {
        MqttClient plain = socket(V3_1_1).connect("edge", false);
        plain.subscribe("#", 1);
        plain.disconnect();

        MqttClient bridge = bridge(V3_1_1);
        assertThat(bridge.expect(Type.CONNACK).isSessionPresent()).isTrue();
        assertBridged(bridge);
        bridge.disconnect();

        plain = socket(V3_1_1).connect("edge", false);
        plain.publish("up", "echo", 1);
        assertThat(plain.receive().text()).isEqualTo("echo");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 6})
    void refusesTheBitWithOtherLevels(int level) throws Exception {
        assertThat(bridge(level).expect(Type.CONNACK).code()).isEqualTo(1);
    }

    private void assertBridged(MqttClient bridge) throws IOException {
        bridge.publish("up", "own", 1);
        client("p").publish("down", "other", 1 | RETAIN);

        MqttPacket first = bridge.receive();
        assertThat(first.text()).isEqualTo("other");
        assertThat(first.isRetained()).isTrue();
    }

    /** Sends the CONNECT of a persistent session. */
    private MqttClient bridge(int level) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(content);
        out.writeUTF(level == MqttClient.V3_1 ? "MQIsdp" : "MQTT");
        out.write(new byte[] {(byte) (0x80 | level), (byte) 0xc0, 0, 0});
        out.writeUTF("edge");
        out.writeUTF(vhost + ":guest");
        out.writeUTF("guest");
        MqttClient client = socket(V3_1_1);
        client.write(new byte[] {0x10, (byte) content.size()});
        client.write(content.toByteArray());
        return client;
    }
}

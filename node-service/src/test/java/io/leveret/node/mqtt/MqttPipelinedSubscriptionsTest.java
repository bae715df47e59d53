package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.NO_LOCAL;
import static io.leveret.testing.MqttClient.NO_RETAINED;
import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.RETAINED_IF_NEW;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.MAXIMUM_PACKET_SIZE;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static io.leveret.testing.MqttProperty.SUBSCRIPTION_ID;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import io.leveret.testing.MqttProperty;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** SUBSCRIBE and UNSUBSCRIBE packets that arrive together have the effects of single ones. */
class MqttPipelinedSubscriptionsTest extends MqttFixture {
    private CorkedSocket socket;
    private MqttClient hub;

    @Override
    Map<String, String> settings(Path directory) {
        return Map.of("LEVERET_MQTT_MAX_SUBSCRIPTIONS", "4");
    }

    private void connect(String user, MqttProperty.Value... properties) throws IOException {
        socket = new CorkedSocket(port);
        hub = closeLater(new MqttClient(socket, V5)).withLogin(vhost + ":" + user, "guest");
        hub.connect(
                "hub",
                false,
                Stream.concat(Stream.of(SESSION_EXPIRY.of(600)), Stream.of(properties))
                        .toArray(MqttProperty.Value[]::new));
    }

    private void subscribe(int options, String... filters) throws IOException {
        hub.sendSubscribe(List.of(filters), options);
    }

    private void expectAck(Type type, Integer... codes) throws IOException {
        assertThat(hub.expect(type).codes()).containsExactly(codes);
    }

    private List<String> boundKeys() throws Exception {
        return get("bindings/@")
                .valueStream()
                .filter(binding -> binding.get("source").asString().equals("amq.topic"))
                .map(binding -> binding.get("routing_key").asString())
                .sorted()
                .toList();
    }

    @Test
    void limitCountsEarlierPackets() throws Exception {
        connect("guest");
        socket.sendTogether(() -> {
            subscribe(1, "a", "b", "c");
            subscribe(1, "d", "e", "a");
            hub.sendUnsubscribe("b");
            hub.sendUnsubscribe("e");
            subscribe(1, "f", "b");
        });

        expectAck(Type.SUBACK, 1, 1, 1);
        expectAck(Type.SUBACK, 1, 0x97, 1);
        expectAck(Type.UNSUBACK, 0);
        expectAck(Type.UNSUBACK, 0x11);
        expectAck(Type.SUBACK, 1, 0x97);
        assertThat(boundKeys()).containsExactly("a", "c", "d", "f");
    }

    @Test
    void retainHandlingSeesEarlierPackets() throws Exception {
        connect("guest");
        hub.publish("t", "retained", 1 | RETAIN);
        socket.sendTogether(() -> {
            hub.sendSubscribe(List.of("t"), 1 | NO_RETAINED, SUBSCRIPTION_ID.of(1));
            hub.sendSubscribe(List.of("t"), 1 | RETAINED_IF_NEW, SUBSCRIPTION_ID.of(2));
            hub.sendUnsubscribe("t");
            hub.sendSubscribe(List.of("t"), 1 | RETAINED_IF_NEW, SUBSCRIPTION_ID.of(3));
            hub.sendSubscribe(List.of("t"), 1, SUBSCRIPTION_ID.of(4));
            hub.sendSubscribe(List.of("t"), 1 | RETAINED_IF_NEW, SUBSCRIPTION_ID.of(5));
        });
        for (int i = 0; i < 6; i++) {
            hub.expect(i == 2 ? Type.UNSUBACK : Type.SUBACK);
        }
        client("other").publish("t", "live", 1);

        List<String> received = new ArrayList<>();
        while (!received.contains("live 5")) {
            MqttPacket message = hub.receive();
            received.add(message.text() + " " + message.property(SUBSCRIPTION_ID));
        }
        assertThat(received).containsExactly("retained 3", "retained 4", "live 5");
    }

    @Test
    void publishSeesOnlyEarlierPackets() throws Exception {
        connect("guest");
        socket.sendTogether(() -> {
            subscribe(1, "a");
            hub.sendPublish(0, "a", "routed".getBytes(UTF_8), 0);
            hub.sendPublish(0, "b", "early".getBytes(UTF_8), 0);
            subscribe(1, "b");
            hub.sendUnsubscribe("a");
            hub.sendPublish(0, "a", "late".getBytes(UTF_8), 0);
            hub.sendPublish(0, "b", "last".getBytes(UTF_8), 0);
        });

        expectAck(Type.SUBACK, 1);
        expectAck(Type.SUBACK, 1);
        expectAck(Type.UNSUBACK, 0);
        assertThat(receive(hub, 2)).containsExactly("routed", "last");
    }

    @Test
    void replacingOverlappingFilterLosesNothing() throws Exception {
        connect("guest");
        MqttClient publisher = client("publisher");
        publisher.publish("t/state", "retained", 1 | RETAIN);
        hub.subscribe("t/+", 1 | NO_RETAINED);
        int count = 0;
        Set<String> received = new HashSet<>();
        for (int round = 0; round < 20; round++) {
            String added = round % 2 == 0 ? "t/#" : "t/+";
            String removed = round % 2 == 0 ? "t/+" : "t/#";
            socket.sendTogether(() -> {
                subscribe(1, added);
                hub.sendUnsubscribe(removed);
            });
            for (int i = 0; i < 5; i++) {
                publisher.publish("t/event", String.valueOf(count++), 1);
            }
            expectAck(Type.SUBACK, 1);
            expectAck(Type.UNSUBACK, 0);
            publisher.publish("t/event", "end" + round, 1);
            while (!received.contains("end" + round)) {
                received.add(hub.receive().text());
            }
        }

        assertThat(IntStream.range(0, count).mapToObj(String::valueOf)).isSubsetOf(received);
    }

    @Test
    void forbiddenFilterClosesAfterItsAck() throws Exception {
        request("PUT", "users/device", "{'password':'guest','tags':''}");
        request("PUT", "permissions/@/device", "{'configure':'.*','write':'.*','read':'.*'}");
        request("PUT", "topic-permissions/@/device", "{'exchange':'amq.topic','write':'','read':'^.$'}");
        connect("device");
        socket.sendTogether(() -> {
            subscribe(1, "a");
            subscribe(1, "secret", "b");
            subscribe(1, "c");
            hub.sendUnsubscribe("a");
        });

        expectAck(Type.SUBACK, 1);
        expectAck(Type.SUBACK, 0x87, 1);
        assertDisconnected(hub, 0x87);
        assertThat(boundKeys()).containsExactly("a", "b");
    }

    @Test
    void protocolErrorFollowsEarlierAcks() throws Exception {
        connect("guest");
        socket.sendTogether(() -> {
            subscribe(1, "a");
            subscribe(1 | NO_LOCAL, "b", "$share/g/t");
            subscribe(1, "c");
        });

        expectAck(Type.SUBACK, 1);
        assertDisconnected(hub, 0x82);
        assertThat(boundKeys()).containsExactly("a");
    }

    @Test
    void oversizedAckStopsLaterPackets() throws Exception {
        connect("guest", MAXIMUM_PACKET_SIZE.of(64));
        socket.sendTogether(() -> {
            subscribe(1, "a");
            hub.sendSubscribe(Collections.nCopies(64, "b"), 1);
            subscribe(1, "c");
        });

        expectAck(Type.SUBACK, 1);
        assertDisconnected(hub, 0x95);
        assertThat(boundKeys()).containsExactly("a", "b");
    }

    @Test
    void refusalByClusterFollowsEarlierAcks() throws Exception {
        connect("guest");
        request("PUT", "vhost-limits/@/max-queues", "{'value':1}");
        socket.sendTogether(() -> {
            subscribe(1, "a");
            subscribe(1, "b");
            subscribe(0, "c");
            subscribe(1, "d");
            hub.sendUnsubscribe("a");
        });

        expectAck(Type.SUBACK, 1);
        expectAck(Type.SUBACK, 1);
        assertDisconnected(hub, 0x83);
        assertThat(boundKeys()).containsExactly("a", "b");
    }

    @Test
    void laterPacketSeesSubscriptionsOfImportedQueue() throws Exception {
        connect("guest");
        importSession("hub", "imported");
        socket.sendTogether(() -> {
            subscribe(1, "a");
            hub.sendUnsubscribe("imported");
        });

        expectAck(Type.SUBACK, 1);
        expectAck(Type.UNSUBACK, 0);
        assertThat(boundKeys()).containsExactly("a");
    }
}

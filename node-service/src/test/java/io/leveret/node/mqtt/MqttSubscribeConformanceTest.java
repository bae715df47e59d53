package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.NO_LOCAL;
import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.SUBSCRIPTION_ID;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** SUBSCRIBE and UNSUBSCRIBE, with topic matching and shared subscriptions. */
class MqttSubscribeConformanceTest extends ConformanceFixture {
    @Conforms(v3 = "3.8.3-3 3.10.3-2", v5 = "3.8.3-2 3.10.3-2")
    void refusesRequestWithoutFilter(int level) throws Exception {
        assertCloses(level, PROTOCOL_ERROR, "82 0001 {}", "a2 0001 {}");
    }

    @Conforms(v3 = "3.8.3-4", v5 = "3.8.3-5")
    void refusesReservedOptions(int level) throws Exception {
        for (String options : level == V5 ? List.of("03", "30", "40", "80") : List.of("03", "04", "08", "10", "80")) {
            assertCloses(level, MALFORMED, "82 0001 {} 'a' 00 'b' " + options);
        }
    }

    @Conforms(v3 = "3.8.4-4 3.8.4-5 3.9.3-1 3.9.3-2", v5 = "3.8.4-5 3.8.4-6 3.8.4-7 3.9.3-1 3.9.3-2")
    void handlesFiltersOfSubscribeInSequence(int level) throws Exception {
        MqttClient publisher = client("p");
        MqttClient client = clean(level, "c");
        assertExchange(
                client,
                level,
                "82 0001 {} 'a' 02 '#/' 01 'b' 00 'a' 01 'c' 02",
                "90 0001 {} 02 " + (level == V5 ? "8f" : "80") + " 00 01 02");
        List<Integer> levels = new ArrayList<>();
        for (String topic : List.of("a", "b", "c")) {
            publisher.publish(topic, "", 2);
            levels.add(client.receive().qos());
        }
        assertThat(levels).containsExactly(1, 0, 2);
    }

    @Conforms(v3 = "3.8.4-3 3.8.4-4", v5 = "3.8.4-4 3.8.4-5")
    void sendsRetainedMessagesForEachFilter(int level) throws Exception {
        MqttClient client = clean(level, "c");
        client.publish("a/b", "kept", 1 | RETAIN);
        client.sendSubscribe(List.of("a/+", "+/b"), 1);
        client.expect(Type.SUBACK);
        assertThat(drain(client, "a/c")).map(MqttPacket::text).containsExactly("kept", "kept");
        client.sendSubscribe(List.of("a/+", "a/+"), 1);
        client.sendSubscribe(List.of("a/+"), 1);
        client.expect(Type.SUBACK);
        client.expect(Type.SUBACK);
        assertThat(drain(client, "a/c")).map(MqttPacket::text).containsExactly("kept", "kept", "kept");
    }

    @Conforms(v3 = "3.8.4-3", v5 = "3.8.4-3 3.8.4-4")
    void replacesSubscriptionWithoutLosingMessages(int level) throws Exception {
        MqttClient publisher = client("p");
        MqttClient client = clean(level, "c");
        client.subscribe("t", 1, SUBSCRIPTION_ID.of(1));
        for (int i = 0; i < 8; i++) {
            client.sendSubscribe(List.of("t"), i % 3, SUBSCRIPTION_ID.of(2));
            publisher.sendPublish(i + 1, "t", String.valueOf(i).getBytes(UTF_8), 1);
            client.expect(Type.SUBACK);
            publisher.expect(Type.PUBACK);
        }
        List<String> missing =
                new ArrayList<>(IntStream.range(0, 8).mapToObj(String::valueOf).toList());
        while (!missing.isEmpty()) {
            missing.remove(client.receive().text());
        }
        publisher.publish("t", "last", 2);
        assertThat(drain(client, "t"))
                .filteredOn(message -> message.text().equals("last"))
                .map(message -> message.qos() + " " + message.properties())
                .containsExactly(level == V5 ? "1 [SUBSCRIPTION_ID:2]" : "1 []");
    }

    @Conforms(v3 = "3.8.4-6", v5 = "3.8.4-8")
    void deliversWithLowerOfPublishedAndGrantedQos(int level) throws Exception {
        MqttClient publisher = client("p");
        MqttClient client = clean(level, "c");
        for (int i = 0; i < 9; i++) {
            int granted = i / 3;
            int published = i % 3;
            assertThat(client.subscribe("t" + i, granted)).isEqualTo(granted);
            publisher.publish("t" + i, "m", published | RETAIN);
            publisher.publish("sync", "", 1);
            assertThat(client.receive().qos()).as("live").isEqualTo(Math.min(granted, published));
            client.subscribe("t" + i, granted);
            assertThat(client.receive().qos()).as("retained").isEqualTo(Math.min(granted, published));
        }
    }

    @Conforms(v5 = "3.8.3-3 3.8.3-4")
    void withholdsClientsMessagesFromItsNoLocalSubscription(int level) throws Exception {
        MqttClient other = subscriber(level, "t", 1 | NO_LOCAL);
        for (int qos = 0; qos <= 2; qos++) {
            MqttClient client = subscriber(level, "t", qos | NO_LOCAL);
            client.publish("t", "own", 1);
            assertThat(other.receive().text()).isEqualTo("own");
            other.publish("t", "foreign", 1);
            assertThat(client.receive().text()).isEqualTo("foreign");
        }
        assertCloses(level, PROTOCOL_ERROR, "82 0001 {} '$share/g/t' 05");
    }

    @Conforms(v3 = "3.10.4-1 3.10.4-2 3.10.4-5 3.10.4-6", v5 = "3.10.4-1 3.10.4-2 3.10.4-5 3.10.4-6 3.11.3-1 3.11.3-2")
    void removesOnlyIdenticalFilters(int level) throws Exception {
        MqttClient client = clean(level, "c");
        assertExchange(client, level, "82 0001 {} 'a/+' 01 'b/1' 01 'c' 01 'd/#' 01", "90 0001 {} 01 01 01 01");
        assertExchange(client, level, "a2 0002 {} '#'", level == V5 ? "b0 0002 {} 11" : "b0 0002");
        assertExchange(
                client,
                level,
                "a2 0003 {} 'a/1' 'c' 'b/+' 'd/#' 'c' 'A/+'",
                level == V5 ? "b0 0003 {} 11 00 11 00 11 11" : "b0 0003");
        for (String topic : List.of("a/1", "b/1", "c", "d/1")) {
            client.publish(topic, "", 1);
        }
        assertThat(drain(client, "a/2")).map(MqttPacket::topic).containsExactly("a/1", "b/1");
    }

    @Conforms(v3 = "3.10.4-3", v5 = "3.10.4-3")
    void completesStartedDeliveryAfterUnsubscribe(int level) throws Exception {
        MqttClient client = subscriber(level, "t", 2);
        client("p").publish("t", "", 2);
        int id = client.expect(Type.PUBLISH).id();
        client.unsubscribe("t");
        client.sendAck(Type.PUBREC, id, 0);
        assertThat(client.expect(Type.PUBREL).id()).isEqualTo(id);

        MqttClient persistent = resume(level, "c", false);
        persistent.subscribe("u", 1);
        client("p").publish("u", "started", 1);
        persistent.expect(Type.PUBLISH);
        persistent.unsubscribe("u");
        assertThat(resume(level, "c", true).receive().text()).isEqualTo("started");
    }

    @Conforms(v3 = "4.7.1-2 4.7.1-3 4.7.3-1", v5 = "4.7.1-1 4.7.1-2 4.7.3-1")
    void refusesInvalidFilters(int level) throws Exception {
        MqttClient client = clean(level, "c");
        for (String filter : List.of("", "a#", "#/a", "a/#/", "##", "a+", "+a", "a/+b/c", "++")) {
            assertThat(client.subscribe(filter, 1)).as(filter).isEqualTo(level == V5 ? 0x8f : 0x80);
        }
    }

    @Conforms(v3 = "3.3.2-3 4.7.2-1 4.7.3-4", v5 = "3.3.2-3 4.7.2-1 4.7.3-4")
    void matchesLiveAndRetainedTopics(int level) throws Exception {
        List<String> topics =
                List.of("a", "A", "a ", "a/", "/a", "/", "a/b", "a//b", "$s", "$s/b", "\u00e9", "e\u0301");
        Map<String, List<String>> matches = Map.of(
                "#", topics.stream().filter(topic -> !topic.startsWith("$")).toList(),
                "+", List.of("a", "A", "a ", "\u00e9", "e\u0301"),
                "+/+", List.of("a/", "/a", "/", "a/b"),
                "+/b", List.of("a/b"),
                "a", List.of("a"),
                "a/#", List.of("a", "a/", "a/b", "a//b"),
                "a/+/b", List.of("a//b"),
                "/#", List.of("/a", "/"),
                "$s/#", List.of("$s", "$s/b"),
                "\u00e9", List.of("\u00e9"));
        MqttClient publisher = client("p");
        for (String topic : topics) {
            publisher.publish(topic, "kept", 1 | RETAIN);
        }
        for (var entry : matches.entrySet()) {
            MqttClient client = subscriber(level, entry.getKey(), 1);
            String end = entry.getValue().get(0);
            assertThat(drain(client, end))
                    .map(MqttPacket::topic)
                    .as("retained for %s", entry.getKey())
                    .containsExactlyInAnyOrderElementsOf(entry.getValue());
            for (String topic : topics) {
                publisher.publish(topic, "", 0);
            }
            publisher.publish("$sync", "", 1);
            assertThat(drain(client, end))
                    .map(MqttPacket::topic)
                    .as("live for %s", entry.getKey())
                    .isEqualTo(entry.getValue());
            client.disconnect();
        }
    }

    @Conforms(v5 = "4.8.2-1 4.8.2-2")
    void refusesInvalidSharedFilters(int level) throws Exception {
        MqttClient client = clean(level, "c");
        for (String rest : List.of("", "/t", "g", "g/", "+/t", "#/t", "g+/t", "g/t#")) {
            assertThat(client.subscribe("$share/" + rest, 1)).as(rest).isEqualTo(0x8f);
        }
    }

    /** The statements 4.8.2-4 and 4.8.2-5 would apply only to a grant of QoS 2. */
    @Conforms(v5 = "4.8.2-3")
    void observesGrantedQosOfEachSharingSubscriber(int level) throws Exception {
        MqttClient publisher = client("p");
        for (int requested = 0; requested <= 2; requested++) {
            MqttClient client = client("c");
            int granted = client.subscribe("$share/g/t", requested);
            assertThat(granted).isEqualTo(Math.min(1, requested));
            publisher.publish("t", "", 2);
            assertThat(client.receive().qos()).isEqualTo(granted);
            client.disconnect();
        }
    }

    @Conforms(v5 = "4.8.2-6")
    void discardsSharedMessageThatSubscriberRefuses(int level) throws Exception {
        MqttClient refusing = subscriber(level, "$share/g/t", 1);
        client("p").publish("t", "refused", 1);
        int id = refusing.expect(Type.PUBLISH).id();
        MqttClient other = subscriber(level, "$share/g/t", 1);
        refusing.sendAck(Type.PUBACK, id, 0x80);
        refusing.disconnect();
        assertThat(drain(other, "t")).isEmpty();
    }
}

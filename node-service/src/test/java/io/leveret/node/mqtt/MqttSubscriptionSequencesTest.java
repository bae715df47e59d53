package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.NO_LOCAL;
import static io.leveret.testing.MqttClient.NO_RETAINED;
import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.RETAINED_IF_NEW;
import static io.leveret.testing.MqttClient.RETAIN_AS_PUBLISHED;
import static io.leveret.testing.MqttClient.V5;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends a random sequence of packets in lockstep and pipelined, and compares the results. */
class MqttSubscriptionSequencesTest extends MqttFixture {
    private static final int PACKET_COUNT = 60;
    private static final String SHARE = "$share/g/";
    private static final List<String> TOPICS = List.of("a", "a/a", "a/b", "b/a", "b/b/a");
    private static final List<String> SHARED_TOPICS = List.of("s1", "s2");
    private static final List<String> FILTERS = List.of(
            "a", "a/a", "a/b", "b/a", "a/+", "+/a", "a/#", "b/#", "b/+/a", "#/invalid", SHARE + "s1", SHARE + "s2");

    /** The number of a packet is also its subscription identifier, or its payload. */
    private record Request(int number, Type type, List<String> names, int options) {}

    /** @param overtakable the retained messages for filters that a later packet replaces or removes */
    private record Result(
            List<String> acks,
            List<String> bindings,
            List<String> queues,
            List<String> deliveries,
            List<String> overtakable) {}

    @Override
    Map<String, String> settings(Path directory) {
        return Map.of("LEVERET_MQTT_MAX_SUBSCRIPTIONS", "9");
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("seeds", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void pipeliningChangesNoResult(long seed) throws Exception {
        Random random = new Random(seed);
        List<Request> requests = IntStream.rangeClosed(1, PACKET_COUNT)
                .mapToObj(number -> randomRequest(number, random))
                .toList();
        long expirySeconds = seed % 2 * 600;

        Result expected = new Run(requests, expirySeconds).sendInLockstep();
        createVhost();
        Result actual = new Run(requests, expirySeconds).sendPipelined();

        assertThat(actual.acks).containsExactlyElementsOf(expected.acks);
        assertThat(actual.bindings).containsExactlyInAnyOrderElementsOf(expected.bindings);
        assertThat(actual.queues).containsExactlyInAnyOrderElementsOf(expected.queues);
        assertThat(actual.deliveries).containsExactlyInAnyOrderElementsOf(expected.deliveries);
        assertThat(actual.overtakable).allMatch(expected.overtakable::remove);
    }

    private static Request randomRequest(int number, Random random) {
        int kind = random.nextInt(20);
        if (kind == 0) {
            return new Request(number, Type.PUBLISH, List.of(pick(TOPICS, random)), 1);
        } else if (kind <= 7) {
            return new Request(number, Type.UNSUBSCRIBE, List.of(pick(FILTERS, random)), 0);
        }
        List<String> filters = Stream.generate(() -> pick(FILTERS, random))
                .limit(1 + random.nextInt(3))
                .toList();
        boolean isShared = filters.stream().anyMatch(filter -> filter.startsWith(SHARE));
        int options = random.nextInt(3)
                | pick(List.of(0, isShared ? 0 : NO_LOCAL, RETAIN_AS_PUBLISHED), random)
                | pick(List.of(0, RETAINED_IF_NEW, NO_RETAINED), random);
        return new Request(number, Type.SUBSCRIBE, filters, options);
    }

    private static <T> T pick(List<T> items, Random random) {
        return items.get(random.nextInt(items.size()));
    }

    private final class Run {
        private final List<Request> requests;
        private final MqttClient publisher = client("publisher");
        private final CorkedSocket socket = new CorkedSocket(port);
        private final MqttClient hub = closeLater(new MqttClient(socket, V5)).withLogin(vhost + ":guest", "guest");
        private final List<MqttPacket> filterAcks = new ArrayList<>();
        private final List<MqttPacket> publishAcks = new ArrayList<>();
        private final List<MqttPacket> messages = new ArrayList<>();
        private int markerCount;

        Run(List<Request> requests, long expirySeconds) throws IOException {
            this.requests = requests;
            for (String topic : TOPICS) {
                publisher.publish(topic, "retained", 2 | RETAIN);
            }
            hub.connect("hub", false, SESSION_EXPIRY.of(expirySeconds));
            hub.subscribe("marker/0/end", 0);
            hub.subscribe("marker/1/end", 1);
        }

        Result sendInLockstep() throws Exception {
            for (Request request : requests) {
                send(request);
                readUntil(() -> filterAcks.size() + publishAcks.size() == request.number);
                drainOwnQueues();
            }
            return finish();
        }

        Result sendPipelined() throws Exception {
            socket.sendTogether(() -> {
                for (Request request : requests) {
                    send(request);
                }
            });
            readUntil(() -> filterAcks.size() + publishAcks.size() == requests.size());
            return finish();
        }

        private void send(Request request) throws IOException {
            String name = request.names.get(0);
            switch (request.type) {
                case SUBSCRIBE -> hub.sendSubscribe(request.names, request.options, SUBSCRIPTION_ID.of(request.number));
                case UNSUBSCRIBE -> hub.sendUnsubscribe(name);
                default -> hub.sendPublish(hub.nextId(), name, ("own " + request.number).getBytes(UTF_8), 1);
            }
        }

        private void readUntil(BooleanSupplier isDone) throws IOException {
            while (!isDone.getAsBoolean()) {
                MqttPacket packet = hub.next();
                switch (packet.type()) {
                    case SUBACK, UNSUBACK -> filterAcks.add(packet);
                    case PUBACK -> publishAcks.add(packet);
                    case PUBREL -> hub.sendAck(Type.PUBCOMP, packet.id(), 0);
                    case PUBLISH -> onMessage(packet);
                    default -> throw new IOException("unexpected " + packet);
                }
            }
        }

        private void onMessage(MqttPacket message) throws IOException {
            if (message.qos() > 0) {
                hub.sendAck(message.qos() == 1 ? Type.PUBACK : Type.PUBREC, message.id(), 0);
            }
            if (message.topic().startsWith("marker/")) {
                markerCount++;
            } else {
                messages.add(message);
            }
        }

        /** A live message follows the retained ones, and the earlier ones of its queue. */
        private void drainOwnQueues() throws IOException {
            markerCount = 0;
            publisher.publish("marker/0/end", "", 0);
            publisher.publish("marker/1/end", "", 0);
            readUntil(() -> markerCount == 2);
        }

        private Result finish() throws Exception {
            for (String topic : TOPICS) {
                publisher.publish(topic, "probe", 2 | RETAIN);
            }
            drainOwnQueues();
            List<String> acks = Stream.concat(filterAcks.stream(), publishAcks.stream())
                    .map(ack -> ack.type() + " " + ack.id() + " " + ack.codes())
                    .toList();
            for (String topic : SHARED_TOPICS) {
                publisher.publish(topic, "probe", 1);
                if (isSubscribed(SHARE + topic)) {
                    readUntil(() ->
                            messages.stream().anyMatch(each -> each.topic().equals(topic)));
                }
            }
            List<String> bindings =
                    get("bindings/@").valueStream().map(this::withoutVhost).toList();
            Set<String> replaced = replacedIds();
            List<String> deliveries = new ArrayList<>();
            List<String> overtakable = new ArrayList<>();
            for (MqttPacket message : messages) {
                boolean isOvertakable = message.text().equals("retained") && replaced.contains(ids(message));
                (isOvertakable ? overtakable : deliveries).add(describe(message));
            }
            return new Result(acks, bindings, queues(), deliveries, overtakable);
        }

        private String withoutVhost(Object binding) {
            return binding.toString().replace('"' + vhost + '"', "");
        }

        private boolean isSubscribed(String filter) {
            List<Request> acked =
                    requests.stream().filter(each -> each.type != Type.PUBLISH).toList();
            boolean isSubscribed = false;
            for (int i = 0; i < acked.size(); i++) {
                int index = acked.get(i).names.lastIndexOf(filter);
                if (index >= 0 && filterAcks.get(i).codes().get(index) < 0x80) {
                    isSubscribed = acked.get(i).type == Type.SUBSCRIBE;
                }
            }
            return isSubscribed;
        }

        /** Returns the identifiers of the packets with a filter that a later packet also has. */
        private Set<String> replacedIds() {
            Set<String> laterFilters = new HashSet<>();
            Set<String> replaced = new HashSet<>();
            for (int i = requests.size() - 1; i >= 0; i--) {
                Request request = requests.get(i);
                if (request.type != Type.PUBLISH) {
                    if (request.names.stream().anyMatch(laterFilters::contains)) {
                        replaced.add(String.valueOf(request.number));
                    }
                    laterFilters.addAll(request.names);
                }
            }
            return replaced;
        }

        /** A message gets the options that apply when it is delivered, which varies for one between the packets. */
        private String describe(MqttPacket message) {
            String text = message.text() + " " + message.topic();
            return text.startsWith("own") ? text : text + " flags=" + message.flags() + " ids=" + ids(message);
        }

        private String ids(MqttPacket message) {
            return String.join(
                    ",",
                    message.properties().stream()
                            .filter(value -> value.property() == SUBSCRIPTION_ID)
                            .map(MqttProperty.Value::text)
                            .sorted()
                            .toList());
        }
    }
}

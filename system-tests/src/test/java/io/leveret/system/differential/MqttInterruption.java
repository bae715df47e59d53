package io.leveret.system.differential;

import static io.leveret.testing.MqttClient.DUP;
import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Interrupts one exchange of a persistent session, resumes the session as the standard requires, and records what the
 * broker then sends. A second resumption shows that nothing is left. Not thread-safe.
 *
 * <p>The client sends packet id 1. The transcript says whether a resent packet has its original id. It omits that, and
 * the DUP flag, if the client never read the original, which the broker then need not have sent.
 */
final class MqttInterruption implements AutoCloseable {
    private static final int ID = 1;
    private static final int FLUSH_ID = 0xffff;
    private static final int TIMEOUT_MILLIS = 15_000;

    private final int port;
    private final Plan plan;
    private final String topic;
    private final String markerTopic;
    private final List<Socket> sockets = new ArrayList<>();
    private final List<String> transcript = new ArrayList<>();
    private final MqttClient peer;
    private MqttClient device;
    private int deliveryId;

    enum Exchange {
        FIRST_CONNECT,
        /** Resumes a session that has an unacknowledged delivery. */
        RECONNECT,
        /** Subscribes to a topic that has a retained message. */
        SUBSCRIBE,
        UNSUBSCRIBE,
        PUBLISH,
        PUBLISH_RETAINED,
        DELIVER;

        /** Returns the packets of the exchange, as the client sends and reads them. */
        List<Step> steps(int qos) {
            List<Step> delivery = qos == 1
                    ? List.of(Step.READ_PUBLISH, Step.SEND_PUBACK)
                    : List.of(Step.READ_PUBLISH, Step.SEND_PUBREC, Step.READ_PUBREL, Step.SEND_PUBCOMP);
            return switch (this) {
                case FIRST_CONNECT -> List.of(Step.SEND_CONNECT, Step.READ_CONNACK);
                case RECONNECT -> concat(FIRST_CONNECT.steps(qos), delivery);
                case SUBSCRIBE -> concat(List.of(Step.SEND_SUBSCRIBE, Step.READ_SUBACK), delivery);
                case UNSUBSCRIBE -> List.of(Step.SEND_UNSUBSCRIBE, Step.READ_UNSUBACK);
                case PUBLISH, PUBLISH_RETAINED ->
                    qos == 1
                            ? List.of(Step.SEND_PUBLISH, Step.READ_PUBACK)
                            : List.of(Step.SEND_PUBLISH, Step.READ_PUBREC, Step.SEND_PUBREL, Step.READ_PUBCOMP);
                case DELIVER -> concat(List.of(Step.PEER_PUBLISHES), delivery);
            };
        }

        private static List<Step> concat(List<Step> first, List<Step> second) {
            List<Step> all = new ArrayList<>(first);
            all.addAll(second);
            return all;
        }
    }

    enum Step {
        SEND_CONNECT,
        READ_CONNACK,
        SEND_SUBSCRIBE,
        READ_SUBACK,
        SEND_UNSUBSCRIBE,
        READ_UNSUBACK,
        SEND_PUBLISH,
        READ_PUBACK,
        READ_PUBREC,
        SEND_PUBREL,
        READ_PUBCOMP,
        PEER_PUBLISHES,
        READ_PUBLISH,
        SEND_PUBACK,
        SEND_PUBREC,
        READ_PUBREL,
        SEND_PUBCOMP
    }

    enum Ending {
        DROP,
        DISCONNECT,
        TAKEOVER
    }

    /** @param steps the part of the exchange that precedes the interruption */
    record Plan(int level, Exchange exchange, int qos, List<Step> steps, Ending ending) {
        static List<Plan> all() {
            List<Plan> plans = new ArrayList<>();
            for (Exchange exchange : Exchange.values()) {
                int maxQos = exchange == Exchange.FIRST_CONNECT || exchange == Exchange.UNSUBSCRIBE ? 1 : 2;
                for (int qos = 1; qos <= maxQos; qos++) {
                    List<Step> steps = exchange.steps(qos);
                    for (int count = 1; count <= steps.size(); count++) {
                        for (Ending ending : Ending.values()) {
                            plans.add(new Plan(V3_1_1, exchange, qos, steps.subList(0, count), ending));
                            plans.add(new Plan(V5, exchange, qos, steps.subList(0, count), ending));
                        }
                    }
                }
            }
            return plans;
        }

        Step last() {
            return steps.get(steps.size() - 1);
        }

        /** Whether the next connection could overtake a request that is not resent, which the broker may then abandon. */
        boolean dropsPendingRequest() {
            return ending == Ending.DROP && (last() == Step.SEND_SUBSCRIBE || last() == Step.SEND_UNSUBSCRIBE);
        }

        /** Also serves as the client id and the topic, so that all plans can share a broker. */
        String name() {
            return (exchange + "-qos" + qos + "-" + last() + "-" + ending + "-v" + level).toLowerCase(Locale.ROOT);
        }
    }

    private MqttInterruption(int port, Plan plan) throws IOException {
        this.port = port;
        this.plan = plan;
        topic = plan.name();
        markerTopic = topic + "/marker";
        peer = open(V5).connect("", true);
        device = open(plan.level);
    }

    static List<String> run(int port, Plan plan) throws IOException {
        try (MqttInterruption run = new MqttInterruption(port, plan)) {
            try {
                run.interruptAndResume();
            } catch (IOException e) {
                throw new IOException(plan.name() + " failed after " + run.transcript, e);
            }
            return run.transcript;
        }
    }

    private void interruptAndResume() throws IOException {
        prepare();
        for (Step step : plan.steps) {
            perform(step);
        }
        end(plan.ending);
        if (plan.dropsPendingRequest()) {
            peer.receive(); // the will follows the connection's last packet
        }
        // A broker may abandon a CONNECT whose connection has ended.
        resume(plan.exchange != Exchange.FIRST_CONNECT || plan.last() != Step.SEND_CONNECT);
        if (plan.exchange == Exchange.FIRST_CONNECT) {
            device.subscribe(markerTopic, 1);
        }
        if (plan.exchange == Exchange.PUBLISH || plan.exchange == Exchange.PUBLISH_RETAINED) {
            completePublish();
        }
        receiveAll("first");
        end(Ending.DROP);
        resume(true);
        // Shows whether the subscription exists, and that packet id 1 is free again.
        deliveryId = 0;
        peer.publish(topic, "later", plan.qos);
        receiveAll("second");
        device.publish(topic + "/again", "again", 2);
        observePeer();
    }

    private void prepare() throws IOException {
        if (plan.exchange == Exchange.FIRST_CONNECT) {
            return;
        }
        if (plan.dropsPendingRequest()) {
            device.withWill(topic + "/will", "will", 0);
            peer.subscribe(topic + "/will", 0);
        }
        device.connect(topic, false, SESSION_EXPIRY.of(900)).subscribe(markerTopic, 1);
        switch (plan.exchange) {
            case SUBSCRIBE -> peer.publish(topic, "m", plan.qos | RETAIN);
            case PUBLISH, PUBLISH_RETAINED -> peer.subscribe(topic + "/+", 2);
            default -> device.subscribe(topic, plan.qos);
        }
        if (plan.exchange == Exchange.RECONNECT) {
            perform(Step.PEER_PUBLISHES);
            perform(Step.READ_PUBLISH);
            end(Ending.DROP);
            device = open(plan.level);
        }
    }

    private void perform(Step step) throws IOException {
        switch (step) {
            case SEND_CONNECT -> device.sendConnect(topic, false, SESSION_EXPIRY.of(900));
            case SEND_SUBSCRIBE -> device.sendSubscribe(List.of(topic), plan.qos);
            case SEND_UNSUBSCRIBE -> device.sendUnsubscribe(topic);
            case SEND_PUBLISH -> sendPublish(0);
            case SEND_PUBREL -> device.sendAck(Type.PUBREL, ID, 0);
            case SEND_PUBACK, SEND_PUBREC, SEND_PUBCOMP -> device.sendAck(typeOf(step), deliveryId, 0);
            case PEER_PUBLISHES -> peer.publish(topic, "m", plan.qos);
            case READ_PUBLISH -> {
                MqttPacket delivery = device.expect(Type.PUBLISH);
                record("before", delivery);
                deliveryId = delivery.id();
            }
            default -> record("before", device.expect(typeOf(step)));
        }
    }

    private static Type typeOf(Step step) {
        return Type.valueOf(step.name().substring(step.name().indexOf('_') + 1));
    }

    private void sendPublish(int flags) throws IOException {
        int retain = plan.exchange == Exchange.PUBLISH_RETAINED ? RETAIN : 0;
        device.sendPublish(ID, topic + "/out", "m".getBytes(UTF_8), plan.qos | retain | flags);
    }

    /** Lets the broker process what it was sent, but ignores all that it sends. */
    private void end(Ending ending) throws IOException {
        switch (ending) {
            case DROP -> sockets.get(sockets.size() - 1).shutdownOutput();
            case DISCONNECT -> device.sendDisconnect(0);
            case TAKEOVER -> device.sendPublish(FLUSH_ID, "flush", new byte[0], 1);
            default -> throw new IllegalArgumentException(ending.name());
        }
        MqttPacket packet;
        do {
            packet = device.next();
        } while (packet.type() != Type.CLOSED && !(packet.type() == Type.PUBACK && packet.id() == FLUSH_ID));
    }

    private void resume(boolean isRecorded) throws IOException {
        device = open(plan.level);
        MqttPacket connack = device.tryConnect(topic, false, SESSION_EXPIRY.of(900));
        if (isRecorded) {
            record("resumed", connack);
        }
    }

    /** Resends the last packet that has no response, and continues the exchange from there. */
    private void completePublish() throws IOException {
        if (plan.last() == Step.SEND_PUBLISH) {
            sendPublish(DUP);
            record("resent", device.expect(plan.qos == 1 ? Type.PUBACK : Type.PUBREC));
        }
        if (plan.qos == 2 && plan.last() != Step.READ_PUBCOMP) {
            device.sendAck(Type.PUBREL, ID, 0);
            record("resent", device.expect(Type.PUBCOMP));
        }
    }

    /** Acknowledges and records everything up to a new marker. */
    private void receiveAll(String marker) throws IOException {
        peer.publish(markerTopic, marker, 1);
        Set<Integer> unreleased = new HashSet<>();
        boolean hasMarker = false;
        while (!hasMarker || !unreleased.isEmpty()) {
            MqttPacket packet = device.next();
            if (packet.type() == Type.PUBLISH) {
                hasMarker |= packet.text().equals(marker);
                record(marker, packet);
                device.sendAck(packet.qos() == 1 ? Type.PUBACK : Type.PUBREC, packet.id(), 0);
                if (packet.qos() == 2) {
                    unreleased.add(packet.id());
                }
            } else if (packet.type() == Type.PUBREL) {
                if (!unreleased.remove(packet.id())) {
                    record(marker, packet);
                }
                device.sendAck(Type.PUBCOMP, packet.id(), 0);
            } else {
                throw new IOException("unexpected " + packet);
            }
        }
    }

    /** Records how often the device's messages have arrived, and whether one is retained. */
    private void observePeer() throws IOException {
        if (plan.exchange == Exchange.PUBLISH || plan.exchange == Exchange.PUBLISH_RETAINED) {
            peer.subscribe(topic + "/out", 1);
            peer.publish(topic + "/end", "end", 1);
            for (MqttPacket packet = peer.receive(); !packet.text().equals("end"); packet = peer.receive()) {
                if (!packet.topic().equals(markerTopic)) {
                    record("peer", packet);
                }
            }
        }
    }

    private void record(String phase, MqttPacket packet) {
        boolean isKnown = deliveryId != 0
                && (packet.type() == Type.PUBREL || packet.topic().equals(topic));
        String id = !isKnown ? "" : packet.id() == deliveryId ? " same-id" : " new-id";
        String details = switch (packet.type()) {
            case PUBLISH ->
                " '" + packet.text() + "' qos" + packet.qos() + (packet.isRetained() ? " retained" : "")
                        + (packet.isDuplicate() && (isKnown || !packet.text().equals("m")) ? " dup" : "");
            case CONNACK -> " %02x".formatted(packet.code()) + (packet.isSessionPresent() ? " present" : "");
            default -> " %02x".formatted(packet.code());
        };
        transcript.add(phase + " " + packet.type() + details + id);
    }

    private MqttClient open(int level) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        MqttClient client = new MqttClient(socket, level);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return client;
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}

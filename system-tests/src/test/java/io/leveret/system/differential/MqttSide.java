package io.leveret.system.differential;

import static java.lang.Integer.parseInt;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttPacket.Type;
import io.leveret.testing.MqttProperty;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs steps against one broker, and records what its clients see. {@code mqtt-differences.txt} has the syntax of a step. Not thread-safe.
 *
 * <p>A session also subscribes to a marker topic for each of its queues. When the next markers have arrived, so have all earlier messages.
 */
final class MqttSide implements AutoCloseable {
    private final int port;
    private final @Nullable MqttVhost vhost;
    private final MqttClient control;
    private final Map<String, ClientState> clients = new TreeMap<>();
    private final List<String> events = new ArrayList<>();
    private boolean listsTopology;
    private int markerCount;

    private static final class ClientState {
        private final Set<Integer> markerQos = new HashSet<>();
        private @Nullable MqttDevice device;
        private List<String> login = List.of("guest", "guest");
        private List<String> nextWill = List.of();
        private @Nullable String willPayload;
        private boolean isPersistent;
    }

    /** @param vhost null for a broker without AMQP */
    MqttSide(int port, @Nullable MqttVhost vhost) throws IOException {
        this.port = port;
        this.vhost = vhost;
        control = new MqttClient(port, MqttClient.V5)
                .withLogin(qualify("guest"), "guest")
                .connect("control", true);
        control.subscribe("+/will", 0);
    }

    private String qualify(String user) {
        return vhost == null ? user : vhost.name() + ":" + user;
    }

    boolean isConnected(String id) {
        return clients.containsKey(id) && clients.get(id).device != null;
    }

    void run(String step) throws Exception {
        events.clear();
        listsTopology = step.equals("amqp topology");
        List<String> words = Stream.of(step.replace("LONG", "x".repeat(300)).split(" +"))
                .map(word -> word.equals("''") ? "" : word)
                .toList();
        String id = words.get(0);
        List<String> args = words.subList(2, words.size());
        ClientState state = clients.computeIfAbsent(id, key -> new ClientState());
        switch (words.get(1)) {
            case "topology" -> {}
            case "tap" -> requireNonNull(vhost).tap(args.get(0));
            case "full" -> requireNonNull(vhost).bindFullQueue(args.get(0));
            case "send" -> requireNonNull(vhost).publish(args.get(0), args.get(1), args.subList(2, args.size()));
            case "login" -> state.login = args;
            case "will" -> state.nextWill = args;
            case "connect" -> connect(id, state, args);
            default -> send(state, words.get(1), args);
        }
        if (state.device != null) {
            state.device.flush();
            if (!state.device.isOpen()) {
                state.device = null;
                awaitWill(state);
                if (vhost != null) {
                    vhost.awaitRelease(id);
                }
            }
        }
    }

    private void connect(String id, ClientState state, List<String> args) throws IOException {
        int level = parseInt(args.get(0));
        boolean isClean = args.get(1).equals("clean");
        MqttDevice device = new MqttDevice(port, level, packet -> events.add(format(id, packet)));
        String[] login = state.login.toArray(String[]::new);
        login[0] = qualify(login[0]);
        List<String> will = state.nextWill;
        state.nextWill = List.of();
        if (!will.isEmpty()) {
            device.client().withWill(will.get(0), will.get(1), parseInt(will.get(2)), properties(will, 3));
        }
        device.client().withLogin(login).withKeepAlive(3_600).sendConnect(id, isClean, properties(args, 2));
        device.await(Type.CONNACK);
        if (!events.get(0).contains("CONNACK 00")) {
            device.close();
            return;
        }
        if (state.device != null) {
            state.device.await(Type.CLOSED);
            awaitWill(state);
        }
        if (isClean || !state.isPersistent) {
            state.markerQos.clear();
        }
        state.device = device;
        state.willPayload = !will.isEmpty() && will.get(0).endsWith("/will") ? will.get(1) : null;
        state.isPersistent = level == MqttClient.V5
                ? args.stream().anyMatch(arg -> arg.matches("SESSION_EXPIRY:[1-9].*"))
                : !isClean;
    }

    private void send(ClientState state, String verb, List<String> args) throws IOException {
        MqttDevice device = requireNonNull(state.device, "not connected");
        MqttClient client = device.client();
        switch (verb) {
            case "subscribe" -> {
                int options = parseInt(args.get(1));
                int queueQos = Math.min(1, options & 3);
                if (state.markerQos.add(queueQos)) {
                    client.sendSubscribe(List.of(MqttDevice.MARKER_PREFIX + queueQos), queueQos);
                    device.await(Type.SUBACK);
                    events.clear();
                }
                client.sendSubscribe(List.of(args.get(0).split(",")), options, properties(args, 2));
                device.await(Type.SUBACK);
            }
            case "unsubscribe" -> {
                client.sendUnsubscribe(args.get(0));
                device.await(Type.UNSUBACK);
            }
            case "publish" -> {
                int options = parseInt(args.get(2));
                client.sendPublish(
                        client.nextId(), args.get(0), args.get(1).getBytes(UTF_8), options, properties(args, 3));
                if ((options & 3) > 0) {
                    device.await(Type.PUBACK, Type.PUBCOMP);
                }
            }
            case "disconnect" -> {
                state.willPayload = args.get(0).equals("0") ? null : state.willPayload;
                state.isPersistent &= !args.contains("SESSION_EXPIRY:0");
                client.sendDisconnect(parseInt(args.get(0)), properties(args, 1));
                device.await(Type.CLOSED);
            }
            case "drop" -> device.drop();
            case "skip-ack" -> device.skipNextAck();
            case "raw" -> client.write(HexFormat.of().parseHex(String.join("", args)));
            default -> throw new IllegalArgumentException(verb);
        }
    }

    private void awaitWill(ClientState state) throws IOException {
        while (state.willPayload != null) {
            if (control.receive().text().equals(state.willPayload)) {
                state.willPayload = null;
            }
        }
    }

    /** Returns all that the last step has caused so far. */
    List<String> observe() throws Exception {
        markerCount++;
        for (int qos = 0; qos <= 1; qos++) {
            control.publish(MqttDevice.MARKER_PREFIX + qos, String.valueOf(markerCount), qos);
        }
        for (ClientState state : clients.values()) {
            if (state.device != null) {
                for (int qos : state.markerQos) {
                    state.device.awaitMarker(qos, markerCount);
                }
            }
        }
        if (vhost != null) {
            events.addAll(vhost.drainTap());
        }
        return listsTopology
                ? Stream.concat(events.stream(), requireNonNull(vhost).topology().stream())
                        .toList()
                : List.copyOf(events);
    }

    private static MqttProperty.Value[] properties(List<String> args, int from) {
        return args.stream()
                .skip(from)
                .map(arg -> arg.split(":", 2))
                .map(pair -> MqttProperty.valueOf(pair[0]).of(pair[1]))
                .toArray(MqttProperty.Value[]::new);
    }

    /** Omits the digits of the client id, so that the members of a shared subscription are interchangeable. */
    private static String format(String id, MqttPacket packet) {
        String details = switch (packet.type()) {
            case PUBLISH ->
                " " + packet.topic() + " '" + packet.text() + "' qos" + packet.qos()
                        + (packet.isRetained() ? " retained" : "") + (packet.isDuplicate() ? " dup" : "");
            case CLOSED -> "";
            case SUBACK -> packet.codes().stream().map(" %02x"::formatted).collect(Collectors.joining());
            default -> " %02x".formatted(packet.code()) + (packet.isSessionPresent() ? " present" : "");
        };
        // Only the order of user properties is significant.
        return id.replaceAll("\\d", "") + " " + packet.type() + details
                + packet.properties().stream()
                        .filter(value -> value.property() != MqttProperty.REASON_STRING)
                        .sorted(Comparator.comparing(
                                value -> value.property() == MqttProperty.USER_PROPERTY ? "~" : value.toString()))
                        .map(value -> " " + withoutVariation(value))
                        .collect(Collectors.joining());
    }

    private static MqttProperty.Value withoutVariation(MqttProperty.Value value) {
        return switch (value.property()) {
            case MESSAGE_EXPIRY -> value.property().of((Long.parseLong(value.text()) + 500) / 1_000 * 1_000);
            case ASSIGNED_CLIENT_ID -> value.property().of("*");
            default -> value;
        };
    }

    @Override
    public void close() throws IOException, InterruptedException {
        control.close();
        for (ClientState state : clients.values()) {
            if (state.device != null) {
                state.device.close();
            }
        }
        if (vhost != null) {
            vhost.close();
        }
    }
}

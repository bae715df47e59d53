package io.leveret.system.devices;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;

import io.leveret.system.harness.Pause;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttProperty;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Opens the connections of one client id, each to the next node. Not thread-safe. */
final class Connector {
    /** Longer than a takeover from a silent node. */
    private static final int CONNECT_TIMEOUT_MILLIS = 10_000;
    /** Longer than an early failover. */
    private static final int RESPONSE_TIMEOUT_MILLIS = 4_000;

    private static final int RETRY_MILLIS = 250;

    private final FleetContext context;
    private final String clientId;
    private final int level;
    private final boolean isPersistent;
    private int readTimeoutMillis = RESPONSE_TIMEOUT_MILLIS;
    private int node;
    private int attempts;
    private boolean isSubscribed;

    /** @param index selects the first node and the protocol version */
    Connector(FleetContext context, String clientId, int index, boolean isPersistent) {
        this.context = context;
        this.clientId = clientId;
        this.isPersistent = isPersistent;
        level = index % 2 == 0 ? V3_1_1 : V5;
        node = index;
        if (isPersistent) {
            context.persistentIds.add(clientId);
        }
    }

    void setReadTimeout(int millis) {
        readTimeoutMillis = millis;
    }

    /** Returns the number of the latest connection. */
    int connection() {
        return attempts;
    }

    /** Returns the node of the latest connection. */
    int node() {
        return node;
    }

    Report will() {
        return new Report(clientId, Report.Kind.OFFLINE, attempts);
    }

    /** Retries until a node accepts the client. */
    MqttClient connect(boolean hasWill) throws IOException {
        while (true) {
            node = node % context.nodes + 1;
            attempts++;
            Socket socket = context.newSocket();
            try {
                return handshake(socket, hasWill);
            } catch (IOException e) {
                log("cannot connect: " + e.getMessage());
                socket.close();
                Pause.millis(RETRY_MILLIS);
            }
        }
    }

    private MqttClient handshake(Socket socket, boolean hasWill) throws IOException {
        socket.connect(
                new InetSocketAddress(context.cluster.host(node), context.cluster.mqttPort(node)),
                CONNECT_TIMEOUT_MILLIS);
        MqttClient client = new MqttClient(socket, level).withLogin("guest", "guest");
        if (hasWill) {
            client.withWill(context.prefix + will().topic(), will().toString(), 1 | RETAIN);
        }
        socket.setSoTimeout(CONNECT_TIMEOUT_MILLIS);
        MqttPacket response =
                client.tryConnect(clientId, !isPersistent, MqttProperty.SESSION_EXPIRY.of(isPersistent ? 3_600 : 0));
        requireSuccess(response.code() == 0, response);
        socket.setSoTimeout(readTimeoutMillis);
        context.history.onConnected(clientId, attempts, response.isSessionPresent());
        log("connected");
        return client;
    }

    /** Subscribes only once in a persistent session, so that a lost subscription is noticed. */
    void ensureSubscribed(MqttClient client, String filter) throws IOException {
        if (!isSubscribed) {
            int code = client.subscribe(filter, 1);
            requireSuccess(code == 1, code);
            if (isPersistent) {
                isSubscribed = true;
                context.history.onSessionStored(clientId);
            }
        }
    }

    static void requireSuccess(boolean isSuccess, Object response) throws IOException {
        if (!isSuccess) {
            throw new IOException("refused with " + response);
        }
    }

    void log(String event) {
        context.log(clientId, "#" + attempts + " at rabbit" + node + " " + event);
    }
}

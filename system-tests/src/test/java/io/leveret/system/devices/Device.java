package io.leveret.system.devices;

import static io.leveret.testing.MqttClient.RETAIN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.system.harness.Pause;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/** A client that has a retained will, and publishes a retained "online" and numbered readings. Owned by the thread that runs it, except for its statistics. */
final class Device {
    private static final int FIRST_ERROR_CODE = 0x80;

    private final FleetContext context;
    private final FleetHistory history;
    private final String id;
    private final Behaviour behaviour;
    private final Connector connector;
    private final Random random;
    private final Queue<Long> ackTimes = new ConcurrentLinkedQueue<>();
    private int readings;

    enum Behaviour {
        /** Reconnects after a failure. */
        STEADY(true, false),
        /** Also moves to the next node every few readings. */
        ROAMING(true, true),
        /** Never returns after a failure. */
        STRANDED(false, false),
        /** Closes its socket after a few readings, and never returns. */
        VANISHING(false, true);

        private final boolean returns;
        private final boolean leavesEarly;

        Behaviour(boolean returns, boolean leavesEarly) {
            this.returns = returns;
            this.leavesEarly = leavesEarly;
        }
    }

    /** @param index any twelve consecutive ones cover both versions and both kinds of session on three nodes */
    Device(FleetContext context, Behaviour behaviour, int index, long seed) {
        this.context = context;
        this.behaviour = behaviour;
        history = context.history;
        id = behaviour.name().toLowerCase(Locale.ROOT) + index;
        connector = new Connector(context, id, index, index % 4 >= 2);
        random = new Random(seed);
    }

    void run(BooleanSupplier isStopped) throws Exception {
        List<Future<?>> probes = new ArrayList<>();
        MqttClient client = connector.connect(true);
        while (!serve(client, isStopped)) {
            if (!behaviour.returns) {
                client.close();
                history.onGone(connector.will());
                connector.log("is gone");
                return;
            }
            MqttClient previous = client;
            int connection = connector.connection();
            if (random.nextInt(3) == 0) {
                previous.close();
            }
            client = connector.connect(true);
            FleetHistory.Publish publish = history.beginPublish(nextReading(), connection);
            probes.add(context.start(() -> probe(previous, publish)));
        }
        for (Future<?> probe : probes) {
            probe.get();
        }
    }

    /** Returns true after a normal DISCONNECT. */
    private boolean serve(MqttClient client, BooleanSupplier isStopped) {
        try {
            publish(client, new Report(id, Report.Kind.ONLINE, connector.connection()));
            if (behaviour.returns) {
                connector.ensureSubscribed(client, "commands/" + id);
            }
            int remaining = behaviour.leavesEarly ? random.nextInt(12) : Integer.MAX_VALUE;
            while (remaining-- > 0 && !isStopped.getAsBoolean()) {
                Pause.millis(random.nextInt(600));
                publish(client, nextReading());
            }
            if (behaviour.returns && isStopped.getAsBoolean()) {
                client.disconnect();
                history.onDisconnected(connector.will());
                return true;
            }
        } catch (IOException e) {
            connector.log("failed at reading " + readings + ": " + e.getMessage());
        }
        return false;
    }

    private Report nextReading() {
        return new Report(id, Report.Kind.READING, ++readings);
    }

    private void publish(MqttClient client, Report report) throws IOException {
        FleetHistory.Publish publish = history.beginPublish(report, connector.connection());
        send(client, report);
        int code = client.expect(MqttPacket.Type.PUBACK).code();
        Connector.requireSuccess(code < FIRST_ERROR_CODE, code);
        history.onAcknowledged(publish);
        ackTimes.add(System.nanoTime());
    }

    private int send(MqttClient client, Report report) throws IOException {
        int packetId = client.nextId();
        client.sendPublish(
                packetId, context.prefix + report.topic(), report.toString().getBytes(UTF_8), 1 | RETAIN);
        return packetId;
    }

    /** Publishes on a superseded connection, and reads until the broker closes it. */
    private void probe(MqttClient client, FleetHistory.Publish publish) throws IOException {
        try (client) {
            int packetId = send(client, publish.report());
            for (MqttPacket packet = awaitPacket(client);
                    packet.type() != MqttPacket.Type.CLOSED;
                    packet = awaitPacket(client)) {
                if (packet.type() == MqttPacket.Type.PUBACK
                        && packet.id() == packetId
                        && packet.code() < FIRST_ERROR_CODE) {
                    history.onAcknowledged(publish);
                }
            }
        } catch (SocketException expected) {
            // The connection was already closed.
        }
    }

    private static MqttPacket awaitPacket(MqttClient client) throws IOException {
        while (true) {
            try {
                return client.next();
            } catch (SocketTimeoutException expected) {
                // The node may respond after the fault.
            }
        }
    }

    boolean hasAckAfter(long nanos) {
        return ackTimes.stream().anyMatch(time -> time > nanos);
    }

    /** Returns the longest time between two PUBACKs, in seconds. */
    double longestPauseAfter(long nanos) {
        long previous = nanos;
        long longest = 0;
        for (long time : ackTimes) {
            longest = Math.max(longest, time - previous);
            previous = Math.max(previous, time);
        }
        return longest / 1e9;
    }
}

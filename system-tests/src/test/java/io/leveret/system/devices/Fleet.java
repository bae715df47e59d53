package io.leveret.system.devices;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.devices.Device.Behaviour;
import io.leveret.system.devices.FleetHistory.Guarantee;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Pause;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttInbox;
import io.leveret.testing.MqttPacket;
import io.leveret.testing.MqttProperty;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/**
 * Runs {@link Device}s and their subscribers: a persistent session and a member of a shared subscription on each node, a
 * session that stays offline until the end, and a client that keeps reading the retained values. {@link FleetHistory} has
 * the rules. {@link Meter}s, {@link Ledger}s and another offline session use QoS 2, by the rules of
 * {@link ExactlyOnceHistory}. Not thread-safe.
 */
public final class Fleet implements AutoCloseable {
    /** The number of sessions that {@link #verify} needs. */
    public static final int OFFLINE_SESSIONS = 2;

    private static final String GROUP = "group";
    private static final String ARCHIVE = "archive";
    private static final String METER_ARCHIVE = "meter-archive";
    /** Sorts after all devices, so it is the last retained message of a subscription. */
    private static final String END = "~end";

    private final FleetContext context;
    private final FleetHistory history;
    private final ExactlyOnceHistory exactlyOnce = new ExactlyOnceHistory();
    private final Random random;
    private final String filter;
    private final String meterTopic;
    private final List<Meter> meters = new ArrayList<>();
    private final List<String> ledgers = new ArrayList<>();
    private final List<String> liveSubscribers = new ArrayList<>(List.of(GROUP));
    private final List<Device> steadyDevices = new ArrayList<>();
    private final List<Future<?>> deviceTasks = new ArrayList<>();
    private final List<Future<?>> subscriberTasks = new ArrayList<>();
    private final AtomicInteger retainedReads = new AtomicInteger();
    private volatile boolean areDevicesStopped;
    private volatile boolean areSubscribersStopped;

    public Fleet(Cluster cluster, int nodes, long seed) {
        context = new FleetContext(cluster, nodes);
        history = context.history;
        random = new Random(seed);
        filter = context.prefix + "#";
        meterTopic = "meters/" + context.prefix + "readings";
    }

    public void start() throws IOException {
        try (MqttClient client = open().connect("setup", true)) {
            client.publish(context.prefix + END, END, 1 | RETAIN);
        }
        history.addSubscriber(ARCHIVE, Guarantee.EXACT);
        createSession(ARCHIVE, filter, 1);
        history.addSubscriber(GROUP, Guarantee.UNORDERED);
        for (int i = 0; i < context.nodes; i++) {
            String name = "subscriber" + i;
            history.addSubscriber(name, Guarantee.ORDERED);
            liveSubscribers.add(name);
            startSubscriber(name, name, i, filter);
            startSubscriber(GROUP, "member" + i, i, "$share/" + GROUP + "/" + filter);
        }
        startMeters();
        subscriberTasks.add(context.start(this::pollRetained));
        steadyDevices.addAll(startDevices(Behaviour.STEADY, 4 * context.nodes));
        startDevices(Behaviour.ROAMING, 4);
        startDevices(Behaviour.STRANDED, 2 * context.nodes);
        long seed = random.nextLong();
        deviceTasks.add(context.start(() -> {
            Random seeds = new Random(seed);
            for (int i = 0; !areDevicesStopped; i++) {
                new Device(context, Behaviour.VANISHING, i, seeds.nextLong()).run(() -> areDevicesStopped);
            }
        }));
    }

    private void startMeters() throws IOException {
        exactlyOnce.addSubscriber(METER_ARCHIVE);
        createSession(METER_ARCHIVE, meterTopic, 2);
        for (int i = 0; i < context.nodes; i++) {
            String id = "ledger" + i;
            exactlyOnce.addSubscriber(id);
            ledgers.add(id);
            createSession(id, meterTopic, 2);
            Ledger ledger = new Ledger(context, exactlyOnce, id, i, random.nextLong());
            subscriberTasks.add(context.start(() -> ledger.run(() -> areSubscribersStopped)));
        }
        for (int i = 0; i < 2 * context.nodes; i++) {
            Meter meter = new Meter(context, exactlyOnce, meterTopic, i, random.nextLong());
            meters.add(meter);
            deviceTasks.add(context.start(() -> meter.run(() -> areDevicesStopped)));
        }
    }

    /** Opens a socket to any node, with a long timeout. For use outside the fault. */
    private MqttClient open() throws IOException {
        int node = 1 + random.nextInt(context.nodes);
        return new MqttClient(new Socket(context.cluster.host(node), context.cluster.mqttPort(node)), V5)
                .withLogin("guest", "guest");
    }

    private MqttClient openSession(String clientId) throws IOException {
        return open().connect(clientId, false, MqttProperty.SESSION_EXPIRY.of(3_600));
    }

    private void createSession(String clientId, String subscription, int qos) throws IOException {
        try (MqttClient client = openSession(clientId)) {
            assertThat(client.subscribe(subscription, qos | MqttClient.NO_RETAINED))
                    .isEqualTo(qos);
            history.onSessionStored(clientId);
            client.disconnect();
        }
    }

    private List<Device> startDevices(Behaviour behaviour, int count) {
        List<Device> devices = IntStream.range(0, count)
                .mapToObj(i -> new Device(context, behaviour, i, random.nextLong()))
                .toList();
        devices.forEach(device -> deviceTasks.add(context.start(() -> device.run(() -> areDevicesStopped))));
        return devices;
    }

    private void startSubscriber(String name, String clientId, int index, String subscription) throws IOException {
        createSession(clientId, subscription, 1);
        Connector connector = new Connector(context, clientId, index, true);
        // Return before a silent node is declared down, while it still holds deliveries.
        connector.setReadTimeout(1_000);
        subscriberTasks.add(context.start(() -> {
            while (!areSubscribersStopped) {
                try (MqttClient client = connector.connect(false)) {
                    consume(client, report -> history.onDelivered(name, report));
                } catch (IOException e) {
                    connector.log("failed: " + e.getMessage());
                }
            }
        }));
    }

    /** Receives reports until the end marker. */
    private static void consume(MqttClient client, Consumer<Report> handler) throws IOException {
        while (true) {
            MqttPacket message = client.expect(MqttPacket.Type.PUBLISH);
            if (message.text().equals(END)) {
                return;
            }
            handler.accept(Report.parse(message.text()));
            client.sendAck(MqttPacket.Type.PUBACK, message.id(), 0);
        }
    }

    private void pollRetained() {
        Connector connector = new Connector(context, "dashboard", 1, false);
        while (!areSubscribersStopped) {
            try (MqttClient client = connector.connect(false)) {
                readRetained(client, history.minRetained());
            } catch (IOException e) {
                connector.log("failed: " + e.getMessage());
            }
            Pause.millis(1_000);
        }
    }

    private void readRetained(MqttClient client, Collection<Report> minimums) throws IOException {
        int code = client.subscribe(filter, 1);
        Connector.requireSuccess(code == 1, code);
        Map<String, Report> values = new HashMap<>();
        consume(client, report -> values.putIfAbsent(report.topic(), report));
        history.onRetainedRead(minimums, values);
        retainedReads.incrementAndGet();
    }

    /** Whether each steady device and meter has had an acknowledgement since this {@link System#nanoTime}. */
    public boolean isPublishingSince(long nanos) {
        return steadyDevices.stream().allMatch(device -> device.hasAckAfter(nanos))
                && meters.stream().allMatch(meter -> meter.hasAckAfter(nanos));
    }

    /** Returns an assertion that the connected subscribers have the wills of all devices that are gone by now. */
    public ThrowingRunnable dueWillsAssertion() {
        List<Report> wills = history.dueWills();
        return () -> liveSubscribers.forEach(
                name -> assertThat(history.missing(name)).as(name).doesNotContainAnyElementsOf(wills));
    }

    /** Asks the devices to stop, and returns whether they have, and the broker has closed their superseded connections. */
    public boolean stopDevices() {
        areDevicesStopped = true;
        return deviceTasks.stream().allMatch(Future::isDone);
    }

    /** Asks the subscribers to stop, and returns whether they have. */
    public boolean stopSubscribers() {
        areSubscribersStopped = true;
        return subscriberTasks.stream().allMatch(Future::isDone);
    }

    /** Returns the connected subscribers that lack a message or will. */
    public List<String> laggingSubscribers() {
        return Stream.concat(
                        liveSubscribers.stream()
                                .filter(name -> !history.missing(name).isEmpty()),
                        ledgers.stream()
                                .filter(name -> !exactlyOnce.missing(name).isEmpty()))
                .toList();
    }

    /** Ends the persistent sessions of the clients that have stopped. */
    public void endSessions() throws IOException {
        while (!context.persistentIds.isEmpty()) {
            endSession(context.persistentIds.element());
            context.persistentIds.remove();
        }
    }

    private void endSession(String clientId) throws IOException {
        try (MqttClient client = open().connect(clientId, true)) {
            client.disconnect();
        }
    }

    /** Reads and ends the offline sessions, reads the final retained values, and returns all violations. No will may be pending. */
    public List<String> verify(Collection<Outage> outages) {
        List<String> problems = new ArrayList<>(context.errors());
        try (MqttClient archive = openSession(ARCHIVE);
                MqttClient reader = open().connect("reader", true)) {
            reader.publish(context.prefix + END, END, 1);
            consume(archive, report -> history.onDelivered(ARCHIVE, report));
            readMeterArchive(reader);
            readRetained(reader, history.finalRetained());
            endSession(ARCHIVE);
            endSession(METER_ARCHIVE);
        } catch (IOException e) {
            problems.add("the final read failed: " + e);
        }
        problems.addAll(history.violations());
        problems.addAll(exactlyOnce.violations(outages));
        return problems;
    }

    private void readMeterArchive(MqttClient publisher) throws IOException {
        publisher.publish(meterTopic, END, 2);
        MqttInbox inbox = new MqttInbox();
        List<String> payloads = new ArrayList<>();
        try (MqttClient archive = openSession(METER_ARCHIVE)) {
            while (payloads.isEmpty() || !payloads.get(payloads.size() - 1).equals(END)) {
                inbox.awaitPacket(archive, message -> payloads.add(message.text()));
            }
        }
        payloads.remove(END);
        payloads.forEach(payload -> exactlyOnce.onDelivered(METER_ARCHIVE, Report.parse(payload)));
    }

    /** Deletes this fleet's retained messages. Its sessions must be deleted first, or they receive the empty payloads. */
    public void deleteRetained() throws IOException {
        try (MqttClient client = open().connect("cleanup", true)) {
            List<String> topics = new ArrayList<>(List.of(END));
            client.subscribe(filter, 1);
            consume(client, report -> topics.add(report.topic()));
            client.unsubscribe(filter);
            for (String topic : topics) {
                client.publish(context.prefix + topic, "", 1 | RETAIN);
            }
        }
    }

    /** Summarises what was checked, and each steady device's longest time without a PUBACK since this {@link System#nanoTime}. */
    public String summary(long nanos) {
        double[] pauses = steadyDevices.stream()
                .mapToDouble(device -> device.longestPauseAfter(nanos))
                .sorted()
                .toArray();
        return "%d acknowledged, %d wills, %d retained reads; locked out for %.1f s (median), %.1f s (max)"
                .formatted(
                        history.acknowledgedCount(),
                        history.dueWills().size(),
                        retainedReads.get(),
                        pauses[pauses.length / 2],
                        pauses[pauses.length - 1]);
    }

    /** Returns the number of acknowledged QoS 2 messages, each of which {@link #verify} expects at every QoS 2 subscriber. */
    public int exactlyOnceCount() {
        return exactlyOnce.acknowledgedCount();
    }

    /** Counts the QoS 2 messages, and the duplicates that the outages permit. */
    public String exactlyOnceSummary(Collection<Outage> outages) {
        return exactlyOnce.summary(outages);
    }

    /** Returns each connection and failure of the clients, with its time. */
    public List<String> logLines() {
        return context.logLines();
    }

    @Override
    public void close() throws IOException {
        areDevicesStopped = true;
        areSubscribersStopped = true;
        context.close();
    }
}

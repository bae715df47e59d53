package io.leveret.system.ui;

import static io.leveret.system.ui.LibraryClient.messageEvent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.leveret.system.harness.Balancer;
import io.leveret.system.harness.Certificates;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.Requirement;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mosquitto's clients, Paho for Java and Python, and MQTT.js in Chromium lose their node, which also leads their queues and the MQTT store. */
@Tag("clients")
@Tag("browser")
class MqttClientsIT {
    private static final Path PAGE_DIRECTORY =
            Path.of("src/test/clients/mqttjs").toAbsolutePath();
    private static final int COMMAND_COUNT = 40;
    /** Below the ten unacknowledged publishes that Paho for Java allows. */
    private static final int READING_COUNT = 6;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<String> observed = new ArrayList<>();
    private Path directory;
    private Cluster cluster;
    private MqttClient observer;

    private interface Library {
        LibraryClient connect(LibraryClient.Options options) throws Exception;
    }

    private record Application(String name, LibraryClient persistent, LibraryClient clean) {
        String readings() {
            return "out/" + name + "/readings";
        }
    }

    private record BrowserClient(Operator page, String id) implements LibraryClient {
        static BrowserClient connect(Operator page, Options options) {
            page.runScript(
                    "connect(...arguments)",
                    options.port(),
                    options.id(),
                    options.isPersistent(),
                    options.filter(),
                    options.willTopic());
            return new BrowserClient(page, options.id());
        }

        @Override
        public void publish(String topic, String payload, int qos, boolean isRetained) {
            page.runScript(
                    "const [id, ...rest] = arguments; devices[id].client.publish(...rest)",
                    id,
                    topic,
                    payload,
                    Map.of("qos", qos, "retain", isRetained));
        }

        @Override
        public List<String> events() {
            return page.runScript("return devices[arguments[0]].events.join('\\n')", id)
                    .toString()
                    .lines()
                    .toList();
        }

        @Override
        public void close() {
            page.runScript("devices[arguments[0]].client.end(true)", id);
        }
    }

    @BeforeEach
    void start(@TempDir Path files) throws Exception {
        Requirement.needs("haproxy", Balancer.PROGRAM, "-v");
        Requirement.needs(
                "MQTT.js (npm ci in " + PAGE_DIRECTORY + ")",
                "/usr/bin/test",
                "-d",
                PAGE_DIRECTORY + "/node_modules/mqtt");
        directory = files;
        Certificates certificates = new Certificates(files);
        cluster = closeLater(Cluster.start(
                "mqtt-clients",
                3,
                Map.of(
                        "LEVERET_MQTT",
                        "true",
                        "LEVERET_WEB_MQTT",
                        "true",
                        "LEVERET_BIND",
                        "127.0.0.1",
                        "LEVERET_MQTT_TLS_PORT",
                        "any",
                        "LEVERET_TLS_CERTIFICATE",
                        certificates.in("$/server.pem"),
                        "LEVERET_TLS_KEY",
                        certificates.in("$/server.key"))));
        new MqttClient(cluster.mqttPort(1), MqttClient.V5)
                .connect("first", true)
                .disconnect();
        observer =
                closeLater(new MqttClient(cluster.mqttPort(3), MqttClient.V5)).connect("observer", true);
        observer.subscribe("out/#", 2);
    }

    @AfterEach
    void stop() {
        assertAll(resources.stream().map(resource -> resource::close));
    }

    @Test
    void clientsSurviveTheLossOfTheirNode() throws Exception {
        List<Application> applications = startApplications();
        List<String> queues = new ArrayList<>(List.of("amq.mqtt.sessions", "amq.mqtt.retained"));
        for (Application application : applications) {
            exchangeAtEachQos(application, "before");
            application.clean.publish("in/" + application.name + "/state", "on", 1, true);
            awaitEvents(application.clean, List.of(messageEvent("in/" + application.name + "/state", "on", 1, false)));
            application.persistent.publish(application.readings(), "0", 1, false);
            awaitObserved(messageEvent(application.readings(), "0", 1, false));
            queues.add("mqtt-subscription-" + application.name + "-persistentqos1");
        }
        for (String queue : queues) {
            Leaders.ensureOn(cluster, queue, 1);
            cluster.awaitInSync(queue, 2);
        }
        // A leader that moved during the wait would escape the failover.
        for (String queue : queues) {
            Leaders.ensureOn(cluster, queue, 1);
        }

        sendCommands(0, COMMAND_COUNT / 2);
        // The frozen node acknowledges nothing, so the libraries have to resend these readings.
        cluster.signal(1, "STOP");
        for (Application application : applications) {
            for (int i = 1; i < READING_COUNT; i++) {
                application.persistent.publish(application.readings(), String.valueOf(i), 1, false);
            }
        }
        cluster.kill(1);
        sendCommands(COMMAND_COUNT / 2, COMMAND_COUNT);

        for (Application application : applications) {
            awaitEvents(application.persistent, numbered("in/commands", COMMAND_COUNT));
            awaitEvents(application.clean, List.of(messageEvent("in/" + application.name + "/state", "on", 1, true)));
            for (String reading : numbered(application.readings(), READING_COUNT)) {
                awaitObserved(reading);
            }
            exchangeAtEachQos(application, "after");
            awaitObserved(
                    messageEvent("out/" + application.name + "-stranded/will", LibraryClient.WILL_PAYLOAD, 1, false));
        }
        assertThat(observed)
                .filteredOn(event -> event.contains("-stranded/will") || event.contains("/qos "))
                .doesNotHaveDuplicates();
    }

    private List<Application> startApplications() throws Exception {
        Operator page = closeLater(new Operator(PAGE_DIRECTORY.toUri().toString()));
        page.opens("index.html");
        return List.of(
                startApplication(
                        "mosquitto", cluster::mqttPort, options -> ProcessClient.mosquitto(options, directory)),
                startApplication("python", cluster::mqttTlsPort, options -> ProcessClient.python(options, directory)),
                startApplication("java3", cluster::mqttPort, PahoV3Client::new),
                startApplication("java5", cluster::mqttPort, PahoV5Client::new),
                startApplication("browser", cluster::webMqttPort, options -> BrowserClient.connect(page, options)));
    }

    /** Connects two clients through a load balancer that prefers node 1, and one that knows only that node. */
    private Application startApplication(String name, IntUnaryOperator portOfNode, Library library) throws Exception {
        Path config = Files.write(
                directory.resolve(name + ".cfg"),
                List.of(
                        "listen mqtt",
                        "bind \"127.0.0.1:$BALANCER\"",
                        "timeout connect 10s",
                        "timeout client 1h",
                        "timeout server 1h",
                        "option redispatch",
                        "server first 127.0.0.1:" + portOfNode.applyAsInt(1) + " check inter 500ms fall 1",
                        "server second 127.0.0.1:" + portOfNode.applyAsInt(2) + " backup"));
        int port = closeLater(Balancer.before(cluster, config)).port();
        connect(library, portOfNode.applyAsInt(1), name + "-stranded", false);
        return new Application(
                name,
                connect(library, port, name + "-persistent", true),
                connect(library, port, name + "-clean", false));
    }

    private LibraryClient connect(Library library, int port, String id, boolean isPersistent) throws Exception {
        LibraryClient client = closeLater(library.connect(new LibraryClient.Options(port, id, isPersistent, "in/#")));
        awaitEvents(client, List.of(LibraryClient.READY));
        return client;
    }

    private void exchangeAtEachQos(Application application, String phase) throws Exception {
        String topic = application.name + "/" + phase + "/qos";
        for (int qos = 0; qos <= 2; qos++) {
            String payload = "q" + qos;
            application.clean.publish("out/" + topic, payload, qos, false);
            awaitObserved(messageEvent("out/" + topic, payload, qos, false));
            assertThat(observer.publish("in/" + topic, payload, qos)).isZero();
            awaitEvents(application.clean, List.of(messageEvent("in/" + topic, payload, qos, false)));
            awaitEvents(application.persistent, List.of(messageEvent("in/" + topic, payload, qos, false)));
        }
    }

    private void sendCommands(int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            assertThat(observer.publish("in/commands", String.valueOf(i), 1))
                    .as("reason code of command %d", i)
                    .isZero();
        }
    }

    private static List<String> numbered(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> messageEvent(topic, String.valueOf(i), 1, false))
                .toList();
    }

    private static void awaitEvents(LibraryClient client, List<String> expected) {
        await(client.toString()).untilAsserted(() -> assertThat(client.events()).containsSubsequence(expected));
    }

    private void awaitObserved(String event) {
        await().pollInSameThread().pollDelay(Duration.ZERO).untilAsserted(() -> {
            while (observer.ping() > 0) {
                MqttPacket message = observer.receive();
                observed.add(messageEvent(message.topic(), message.text(), message.qos(), message.isRetained()));
            }
            assertThat(observed).contains(event);
        });
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }
}

package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.RETAIN;
import static io.leveret.testing.MqttClient.V3_1;
import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;
import static io.leveret.testing.MqttProperty.ASSIGNED_CLIENT_ID;
import static io.leveret.testing.MqttProperty.AUTHENTICATION_METHOD;
import static io.leveret.testing.MqttProperty.RECEIVE_MAXIMUM;
import static io.leveret.testing.MqttProperty.SESSION_EXPIRY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.leveret.node.LoggedLines;
import io.leveret.node.control.ExternalUsers;
import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttProperty;
import io.leveret.testing.StompClient;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttLoginTest extends MqttFixture {
    private final List<String> backendRequests = new CopyOnWriteArrayList<>();
    private HttpServer backend;
    private ExternalUsers tokens;
    private X509Bundle certificate;

    @Override
    Map<String, String> settings(Path directory) throws Exception {
        backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", exchange -> {
            String request = exchange.getRequestURI().toString();
            backendRequests.add(request);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write((request.contains("username=web") && !request.contains("banned") ? "allow" : "deny")
                            .getBytes(UTF_8));
            exchange.close();
        });
        backend.start();
        tokens = new ExternalUsers();
        Map<String, String> env = tokens.settings();
        for (String kind : List.of("USER", "VHOST", "RESOURCE", "TOPIC")) {
            env.put(
                    "LEVERET_AUTH_HTTP_" + kind + "_URL",
                    "http://127.0.0.1:" + backend.getAddress().getPort() + "/" + kind);
        }
        env.putAll(Map.of(
                "LEVERET_AUTH_BACKENDS",
                "internal,oauth2,cache",
                "LEVERET_AUTH_CACHE_BACKEND",
                "http",
                "LEVERET_AUTH_HTTP_METHOD",
                "get",
                "LEVERET_AUTH_EXPIRY_GRACE_SECONDS",
                "0",
                "LEVERET_MQTT_ALLOW_ANONYMOUS",
                "false"));
        certificate = new CertificateBuilder()
                .subject("CN=device")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        String pem = Files.writeString(directory.resolve("cert.pem"), certificate.getCertificatePEM())
                .toString();
        env.putAll(Map.of(
                "LEVERET_TLS_CERTIFICATE",
                pem,
                "LEVERET_TLS_CA",
                pem,
                "LEVERET_TLS_KEY",
                Files.writeString(directory.resolve("key.pem"), certificate.getPrivateKeyPEM())
                        .toString(),
                "LEVERET_TLS_PORT",
                "none",
                "LEVERET_TLS_CLUSTER",
                "false",
                "LEVERET_TLS_VERIFY_PEER",
                "true",
                "LEVERET_TLS_LOGIN_FROM",
                "common_name",
                "LEVERET_MQTT_TLS_PORT",
                "" + otherPort,
                "LEVERET_MQTT_CERT_LOGIN",
                "true"));
        return env;
    }

    @AfterAll
    void stopBackends() throws Exception {
        backend.stop(0);
        tokens.close();
    }

    @BeforeEach
    void createDeviceUser() throws Exception {
        request("PUT", "users/device", "{'password':'p','tags':''}");
        request("PUT", "permissions/@/device", "{'configure':'-dev','write':'.*','read':'.*'}");
        request(
                "PUT",
                "topic-permissions/@/device",
                "{'exchange':'amq.topic','write':'^{client_id}[.]','read':'^{client_id}[.]'}");
    }

    private MqttClient device() throws IOException {
        return socket(V5).withLogin(vhost + ":device", "p");
    }

    @ParameterizedTest
    @CsvSource({"4, 4, 5, 2", "5, 0x86, 0x87, 0x85"})
    void refusesWithTheVersionsCode(int level, int badLogin, int notAuthorized, int badId) throws Exception {
        assertThat(socket(level)
                        .withLogin("guest", "wrong")
                        .tryConnect("c", true)
                        .code())
                .isEqualTo(badLogin);
        assertThat(socket(level).withLogin("guest").tryConnect("c", true).code())
                .isEqualTo(badLogin);
        assertThat(socket(level)
                        .withLogin("missing:guest", "guest")
                        .tryConnect("c", true)
                        .code())
                .isEqualTo(badLogin);
        assertThat(socket(level)
                        .withLogin("/:device", "p")
                        .tryConnect("c", true)
                        .code())
                .isEqualTo(notAuthorized);
        assertThat(socket(level).tryConnect("c".repeat(234), true).code()).isEqualTo(badId);
        assertThat(socket(level).tryConnect("a\nb", true).code()).isEqualTo(badId);
        try (LoggedLines log = new LoggedLines()) {
            assertThat(closeLater(new MqttClient(port, level))
                            .tryConnect("c", true)
                            .code())
                    .isEqualTo(badLogin);
            log.await("mqtt.allow_anonymous");
        }
    }

    @Test
    void validatesConnect() throws Exception {
        assertThat(socket(6).tryConnect("c", true).code()).isEqualTo(1);
        assertThat(socket(V3_1_1).tryConnect("", false).code()).isEqualTo(2);
        assertThat(socket(V5).tryConnect("", false).property(ASSIGNED_CLIENT_ID))
                .startsWith("auto-");
        assertThat(socket(V5).tryConnect("c", true, RECEIVE_MAXIMUM.of(0)).code())
                .isEqualTo(0x82);
        assertThat(socket(V5)
                        .tryConnect("c", true, AUTHENTICATION_METHOD.of("x"))
                        .code())
                .isEqualTo(0x8c);
        assertThat(socket(V5).withWill("#", "", 0).tryConnect("c", true).code()).isEqualTo(0x90);
        assertThat(socket(V5)
                        .withWill("w", "x".repeat(65_535), 0)
                        .tryConnect("c", true)
                        .code())
                .isEqualTo(0x95);
    }

    @Test
    void selectsVhostByPortAndCertificate() throws Exception {
        request(
                "PUT",
                "global-parameters/mqtt_port_to_vhost_mapping",
                "{'value':{'" + port + "':'" + vhost + "','" + otherPort + "':'/'}}");
        request("PUT", "global-parameters/mqtt_default_vhosts", "{'value':{'device':'" + vhost + "'}}");
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                certificate.toKeyManagerFactory().getKeyManagers(),
                certificate.toTrustManagerFactory().getTrustManagers(),
                null);

        socket(V3_1_1).withLogin("guest", "guest").connect("port", true);
        socket(V3_1).withLogin("/:guest", "guest").connect("name", true);
        closeLater(new MqttClient(tls.getSocketFactory().createSocket("127.0.0.1", otherPort), V5))
                .connect("tls", true);

        await().untilAsserted(() -> assertThat(get("connections")
                        .valueStream()
                        .map(row -> Stream.of("/client_properties/client_id", "/protocol", "/user", "/vhost")
                                .map(path -> row.at(path).asString())
                                .toList()))
                .containsExactlyInAnyOrder(
                        List.of("port", "MQTT 3-1-1", "guest", vhost),
                        List.of("name", "MQTT 3-1", "guest", "/"),
                        List.of("tls", "MQTT 5-0", "device", vhost)));
        assertThat(get("node/listeners").toString()).contains("\"mqtt\"", "\"mqtt/ssl\"");
    }

    @Test
    void expandsClientIdInTopicPermissions() throws Exception {
        MqttClient first = device().connect("dev1", true);
        MqttClient second = device().connect("dev2", true);
        assertThat(first.subscribe("dev1/#", 1)).isEqualTo(1);
        assertThat(first.publish("dev1/t", "", 1)).isZero();
        assertThat(second.subscribe("dev1/#", 1)).isEqualTo(0x87);
        assertDisconnected(second, 0x87);
        assertThat(queues()).containsExactly("mqtt-subscription-dev1qos1");
        first.publish("dev2/t", "", RETAIN);
        assertDisconnected(first, 0x87);
        MqttClient observer = subscriber("dev1/t", 1);
        device().withWill("dev1/t", "forbidden", 1).connect("dev2", true).close();
        device().connect("dev2", true);
        device().withWill("dev1/t", "allowed", 1).connect("dev1", true).close();
        assertThat(observer.receive().text()).isEqualTo("allowed");
        assertThat(device().connect("dev.*", true).subscribe("dev/+/t", 1)).isEqualTo(0x87);
    }

    @Test
    void checksSessionImportedAfterConnect() throws Exception {
        MqttClient denied = device().connect("dev1", false, MqttProperty.SESSION_EXPIRY.of(600));
        importSession("dev1", "secret");
        denied.sendSubscribe(List.of("dev1/new"), 1);
        assertDisconnected(denied, 0x87);

        MqttClient allowed = device().connect("dev2", false, MqttProperty.SESSION_EXPIRY.of(600));
        importSession("dev2", "dev2.old");
        client("p").publish("dev2/old", "kept", 1);
        assertThat(allowed.subscribe("dev2/new", 1)).isEqualTo(1);
        assertThat(allowed.receive().text()).isEqualTo("kept");
        assertThat(allowed.unsubscribe("dev2/old")).isZero();
    }

    @Test
    void protectsSessionsOfOtherUsers() throws Exception {
        MqttClient owner = client("backend");
        owner.subscribe("t", 1);
        persistent("dev1", 600).subscribe("secret", 1);
        assertThat(device().tryConnect("backend", true).code()).isEqualTo(0x87);
        assertThat(device().tryConnect("dev1", false).code()).isEqualTo(0x87);
        assertThat(owner.publish("t", "", 1)).isZero();
        assertThat(queues()).hasSize(2);
    }

    @Test
    void passesVhostAndClientIdToCachedBackend() throws Exception {
        MqttClient client = socket(V5)
                .withLogin(vhost + ":web", "p")
                .withWill("w", "", 0)
                .connect("c", false, SESSION_EXPIRY.of(600));
        client.subscribe("t", 1);
        client.publish("t", "allowed", 1);
        assertThat(socket(V5)
                        .withLogin(vhost + ":web", "p")
                        .connect("c", false)
                        .receive()
                        .text())
                .isEqualTo("allowed");
        for (String kind : List.of("/USER", "/VHOST", "/RESOURCE", "/TOPIC")) {
            assertThat(backendRequests)
                    .anyMatch(request -> request.startsWith(kind)
                            && request.contains("vhost=" + vhost)
                            && request.endsWith("client_id=c"));
        }
        assertThat(socket(V5)
                        .withLogin(vhost + ":web", "p")
                        .tryConnect("banned", true)
                        .code())
                .isEqualTo(0x86);
    }

    @Test
    void stompPassesVhostToBackend() throws Exception {
        closeLater(new StompClient(stompPort)).connect("login:web", "passcode:p", "host:" + vhost);
        assertThat(backendRequests).contains("/USER?username=web&password=p&vhost=" + vhost);
    }

    @Test
    void disconnectsWhenTokenExpires() throws Exception {
        tokens.grant("oauth2", Set.of("read:orders"));
        socket(V5).withLogin("/:guest", "guest").connect("first", true);
        assertDisconnected(
                socket(V5)
                        .withLogin("/:", tokens.token("billing", Instant.now().plusSeconds(6)))
                        .connect("c", true),
                0xa0);
    }
}

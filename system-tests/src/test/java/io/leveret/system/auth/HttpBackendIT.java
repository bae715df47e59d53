package io.leveret.system.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.PossibleAuthenticationFailureException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.leveret.system.auth.AccessComparison.Stricter;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.ControlApi;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leveret and RabbitMQ use the same HTTP service. Both cache its responses, so each test has its own users. */
@Tag("auth")
@Tag("rabbitmq")
class HttpBackendIT {
    private static final String PASSWORD = "clover &=+é";
    private static final List<Probe> PROBES = List.of(
            Probe.vhost("/"),
            Probe.vhost("shop"),
            Probe.declareQueue("/", "own q&é"),
            Probe.declareQueue("/", "other"),
            Probe.declareExchange("/", "own-x"),
            Probe.consume("/", "own"),
            Probe.publish("/", "", "own"),
            Probe.publish("/", "own-direct", "us.a"),
            Probe.publish("/", "own-topic", "eu.a"),
            Probe.publish("/", "own-topic", "us.a"),
            Probe.bind("/", "own", "own-topic", "eu.#"),
            Probe.bind("/", "own", "own-topic", "#"));

    private static final List<Map<String, String>> REQUESTS = new CopyOnWriteArrayList<>();
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    private static volatile CompletableFuture<Void> thawed = CompletableFuture.completedFuture(null);
    private static HttpServer service;
    private static AccessComparison both;

    @BeforeAll
    static void start() throws Exception {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.setExecutor(THREADS);
        service.createContext("/", HttpBackendIT::serve);
        service.start();
        BrokerFiles files = new BrokerFiles(
                        """
                auth_backends.1 = internal
                auth_backends.2 = cache
                auth_cache.cached_backend = http
                auth_cache.cache_ttl = 600000
                auth_http.user_path = %1$s/user
                auth_http.vhost_path = %1$s/vhost
                auth_http.resource_path = %1$s/resource
                auth_http.topic_path = %1$s/topic
                """.formatted("http://127.0.0.1:" + service.getAddress().getPort()))
                .withPlugins("rabbitmq_auth_backend_http", "rabbitmq_auth_backend_cache")
                .withUser("twin", "internal", "", ".*")
                .withObjectsOf(PROBES);
        both = AccessComparison.start("http-backend", files, false);
    }

    @AfterAll
    static void stop() {
        if (both != null) {
            both.close();
        }
        service.stop(0);
        THREADS.shutdownNow();
    }

    @AfterEach
    void noPasswordIsInTheLog() throws IOException {
        assertThat(Files.readString(both.leveret().directory().resolve("rabbit1.log")))
                .doesNotContain("clover");
    }

    private static void serve(HttpExchange exchange) throws IOException {
        Map<String, String> request = new TreeMap<>();
        for (String each : exchange.getRequestURI().getRawQuery().split("&")) {
            String[] pair = each.split("=", 2);
            request.put(pair[0], URLDecoder.decode(pair[1], UTF_8));
        }
        request.put("path", exchange.getRequestURI().getPath());
        REQUESTS.add(request);
        thawed.join();
        byte[] body = answer(request).getBytes(UTF_8);
        exchange.sendResponseHeaders(request.get("username").equals("fails") ? 500 : 200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static String answer(Map<String, String> request) {
        String user = request.get("username");
        if (user.startsWith("says ")) {
            return user.substring("says ".length());
        } else if (request.get("path").equals("/user")) {
            return PASSWORD.equals(request.get("password")) ? "Allow Monitoring management" : "deny";
        }
        boolean isAllowed = request.get("vhost").equals("/")
                && request.getOrDefault("name", "own").startsWith("own")
                && request.getOrDefault("routing_key", "eu.").startsWith("eu.");
        return isAllowed ? "allow" : "deny";
    }

    private static List<String> requestsOf(String user) {
        return REQUESTS.stream()
                .filter(each -> each.get("username").equals(user))
                .map(Object::toString)
                .toList();
    }

    private static List<String> requestsAt(BrokerCluster broker, String user) throws Exception {
        REQUESTS.clear();
        AccessComparison.allowed(broker, user, PASSWORD, PROBES);
        return requestsOf(user).stream().distinct().toList();
    }

    @Test
    void theServiceGetsTheSameRequests() throws Exception {
        assertThat(requestsAt(both.leveret(), "a&n=n é"))
                .hasSizeGreaterThan(PROBES.size())
                .containsExactlyInAnyOrderElementsOf(requestsAt(both.rabbit(), "a&n=n é"));
    }

    @Test
    void itsAnswersAllowTheSameAlsoUnderAnInternalUsersName() throws Exception {
        assertThat(both.compare("twin", PASSWORD, PROBES))
                .containsExactly(
                        "vhost /",
                        "declare queue / own q&é",
                        "declare exchange / own-x",
                        "consume / own",
                        "publish / own-direct us.a",
                        "publish / own-topic eu.a",
                        "bind / own own-topic eu.#");
        assertThat(both.compare("twin", "internal", PROBES)).contains("declare queue / other");
        assertThat(both.compare("twin", "wrong clover", PROBES)).isEmpty();
    }

    /** The usual probes take no outage for a refusal. */
    private static Throwable failure(Visitor visitor) {
        return catchThrowable(() -> visitor.connect("/").close());
    }

    @Test
    void oddResponsesAllowNoMore() throws Exception {
        List<Probe> entering = List.of(
                new Probe(
                        "login",
                        "/",
                        "",
                        "",
                        visitor -> !(failure(visitor) instanceof PossibleAuthenticationFailureException)),
                new Probe("vhost /", "/", "", "", visitor -> failure(visitor) == null));

        assertThat(both.compare("says  ALLOW ", PASSWORD, entering)).containsExactly("login", "vhost /");
        for (String user : List.of("says allow\n", "says allow x")) {
            assertThat(both.compare(user, PASSWORD, entering)).containsExactly("login");
        }
        for (String user : List.of("says yes", "fails")) {
            assertThat(both.compare(user, PASSWORD, entering)).isEmpty();
        }
        both.compare("says allowed", PASSWORD, entering, new Stricter("login", "such as `allowed`"));
    }

    @Test
    void aFrozenServiceKeepsOutOnlyThoseWhoNeedANewAnswer() throws Exception {
        List<Probe> publishing = List.of(Probe.publish("/", "own-topic", "eu.a"));
        assertThat(AccessComparison.allowed(both.leveret(), "cached", PASSWORD, publishing))
                .hasSize(1);
        List<String> asked = requestsOf("cached");
        ControlApi control = new ControlApi(both.leveret());
        thawed = new CompletableFuture<>();
        try (Connection internal = both.leveret().connect(1)) {
            CompletableFuture<Void> waiting = CompletableFuture.runAsync(
                    () -> assertThatThrownBy(() -> new Visitor(both.leveret(), "new", PASSWORD).connect("/"))
                            .cause()
                            .hasMessageContaining("the authentication backend 'http' is unavailable")
                            .hasMessageNotContaining("clover"),
                    THREADS);
            await().until(() -> !requestsOf("new").isEmpty());

            Channel channel = internal.createChannel();
            assertThat(channel.queueDeclare().getQueue()).isNotEmpty();
            assertThat(AccessComparison.allowed(both.leveret(), "cached", PASSWORD, publishing))
                    .hasSize(1);
            assertThat(requestsOf("cached")).isEqualTo(asked);
            waiting.join();
            assertThat(control.get(1, "/node/auth-backends").toString()).contains("/user timed out after 5 s");
            String metrics = both.leveret().metricsUrl(1);
            assertThat(both.leveret()
                            .request(metrics, "GET", "", Duration.ofMinutes(1))
                            .body())
                    .containsPattern("leveret_auth_backend_up\\{backend=\"http\"} 0");
        } finally {
            thawed.complete(null);
        }
        await().until(() -> !control.get(1, "/node/auth-backends").toString().contains("timed out"));
        new Visitor(both.leveret(), "new", PASSWORD).connect("/").close();
    }
}

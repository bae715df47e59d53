package io.leveret.node.broker.auth.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.LoginRequest;
import io.leveret.node.broker.auth.LoginResult;
import io.leveret.node.broker.auth.Permission;
import io.leveret.node.config.BackendsOfFiles;
import io.leveret.node.config.ConfigException;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpBackendTest {
    private static final VhostName ROOT = new VhostName("/");
    private static final Account ANN = new Account(new UserName("ann"), List.of("a", "b"), Account.NEVER, List.of());
    private static final InetSocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong clock = new AtomicLong();
    private volatile CompletableFuture<Void> thawed = CompletableFuture.completedFuture(null);
    private volatile int status = 200;
    private volatile String body = "allow";
    private volatile String caller;
    private HttpServer server;
    private String base;
    private AuthBackend backend;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() throws IOException {
        serve(HttpServer.create(LOOPBACK, 100), "http://127.0.0.1:");
        open("");
    }

    private void serve(HttpServer created, String start) {
        server = created;
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
        base = start + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        caller = exchange instanceof HttpsExchange secure
                ? secure.getSSLSession().getPeerPrincipal().getName()
                : exchange.getRequestHeaders().getFirst("Authorization");
        requests.add(exchange.getRequestURI() + (exchange.getRequestMethod().equals("POST") ? " " + form : ""));
        thawed.join();
        exchange.getResponseHeaders().add("Location", base + "/moved");
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : 0);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }

    private void open(String conf) throws IOException {
        StringBuilder lines = new StringBuilder("auth_http.request_timeout = 60000\n");
        List.of("user", "vhost", "resource", "topic")
                .forEach(each -> lines.append("auth_http.%s_path = %s/%s\n".formatted(each, base, each)));
        AuthBackend opened = new BackendsOfFiles(directory, Map.of(), clock::get).open("http", lines + conf, "");
        if (backend != null) {
            backend.close();
        }
        backend = opened;
    }

    @AfterEach
    void stop() {
        thawed.complete(null);
        backend.close();
        server.stop(0);
        threads.shutdownNow();
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private CompletionStage<LoginResult> logIn() {
        return backend.authenticate("ann", "clover".getBytes(UTF_8), notes::add);
    }

    private CompletionStage<Boolean> ask(AccessCheck accessCheck) {
        assertThat(backend.authorizerFor(ANN).checkLocally(accessCheck)).isNull();
        return backend.authorizerFor(ANN).checkRemotely(accessCheck, notes::add);
    }

    private static List<String> tags(CompletionStage<LoginResult> login) throws Exception {
        return ((LoginResult.Accepted) done(login)).account().tags();
    }

    private void assertOutage(CompletionStage<?> stage, String reason) {
        assertThatThrownBy(() -> done(stage))
                .cause()
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("clover");
        assertThat(notes.toString()).doesNotContain("clover");
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "post"})
    void theServiceGetsRabbitMqsParametersWithEachValueAsText(String method) throws Exception {
        open("auth_http.http_method = " + method);

        done(backend.authenticate("a&b=é", new byte[] {' ', '#', (byte) 0xff}, notes::add));
        done(backend.authenticate("ann", null, notes::add));
        done(backend.logIn(new LoginRequest("ann", new byte[] {'x'}, ROOT, true), notes::add));
        done(backend.logIn(new LoginRequest("bob", null, ROOT, false), notes::add));
        done(ask(AccessCheck.vhost(ROOT, "::1")));
        done(ask(AccessCheck.resource(AccessCheck.Kind.QUEUE, ROOT, "q&permission=read", Permission.CONFIGURE)));
        done(ask(AccessCheck.topic(ROOT, "x", Permission.WRITE, "a.#")));

        assertThat(requests)
                .allMatch(each -> each.contains(method.equals("get") ? "?username=" : " username="))
                .map(each -> each.replace('?', ' '))
                .containsExactly(
                        "/user username=a%26b%3D%C3%A9&password=+%23%FF",
                        "/user username=ann",
                        "/user username=ann&password=x&vhost=%2F",
                        "/user username=bob&vhost=%2F",
                        "/vhost username=ann&vhost=%2F&ip=%3A%3A1&tags=a+b",
                        "/resource username=ann&vhost=%2F&resource=queue&name=q%26permission%3Dread&permission=configure&tags=a+b",
                        "/topic username=ann&vhost=%2F&resource=topic&name=x&permission=write&tags=a+b&routing_key=a.%23"
                                + "&variable_map.username=ann&variable_map.vhost=%2F");
    }

    @Test
    void allowAndDenyAreAnswers() throws Exception {
        status = 201;
        body = " Allow  Management monitoring ";
        assertThat(tags(logIn())).containsExactly("management", "monitoring");
        assertThat(tags(backend.authorize("ann", null, notes::add))).isEmpty();
        assertOutage(ask(AccessCheck.vhost(ROOT, "")), "neither allow nor deny");
        body = "allow management administrator\n";
        assertThat(tags(logIn())).containsExactly("management");
        body = "allow\n";
        assertOutage(ask(AccessCheck.vhost(ROOT, "")), "remove the line break");
        body = "deny wrong password clover";
        assertThat(done(logIn())).isEqualTo(new LoginResult.Refused(base + "/user returned deny"));
        assertThat(done(ask(AccessCheck.vhost(ROOT, "")))).isFalse();
        assertThat(done(backend.authenticate("", null, notes::add))).isInstanceOf(LoginResult.Refused.class);
    }

    @ParameterizedTest
    @CsvSource({
        "200, '', neither, true",
        "200, allowed, neither, true",
        "200, unknown password clover, neither, true",
        "202, allow, HTTP 202, true",
        "302, allow, HTTP 302, true",
        "404, allow, HTTP 404, true",
        "500, allow clover, HTTP 500, true",
        "503, allow, HTTP 503, false"
    })
    void anythingElseIsAnOutage(int given, String text, String reason, boolean isAlive) throws Exception {
        status = given;
        body = text;

        assertOutage(logIn(), reason);
        assertOutage(ask(AccessCheck.vhost(ROOT, "")), reason);
        Boolean hasAnswered = done(backend.probe().handle((done, failure) -> failure == null));
        assertThat(hasAnswered).isEqualTo(isAlive);
        assertThat(requests).hasSize(3).endsWith("/user?username=&password=");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 401, 403, 414, 431})
    void aStatusThatALoginCanCauseRefusesIt(int given) throws Exception {
        status = given;

        assertThat(done(logIn())).isEqualTo(new LoginResult.Refused(base + "/user returned HTTP " + given));
        assertOutage(ask(AccessCheck.vhost(ROOT, "")), "HTTP " + given);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Slow: ", "Content-Length: 16000\r\n\r\nallow", "Transfer-Encoding: chunked\r\n\r\n3000\r\nallow"
            })
    void aTricklingResponseTimesOut(String start) throws Exception {
        try (ServerSocket slow = new ServerSocket(0, 1, LOOPBACK.getAddress())) {
            slow.setSoTimeout(60_000);
            open("auth_http.connection_timeout = 1000\nauth_http.request_timeout = 1000\n"
                    + "auth_http.user_path = http://127.0.0.1:" + slow.getLocalPort());
            CompletableFuture<LoginResult> login = logIn().toCompletableFuture();

            try (Socket accepted = slow.accept()) {
                accepted.getOutputStream().write(("HTTP/1.1 200 OK\r\n" + start).getBytes(UTF_8));
                await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> {
                    if (login.isDone()) {
                        return true;
                    }
                    accepted.getOutputStream().write(' ');
                    return false;
                });
            }
            assertOutage(login, "timed out");
        }
    }

    @ParameterizedTest
    @CsvSource({"sni = disable, takes this for a host name", "verify_fun.module = own, Erlang functions cannot run"})
    void tlsOptionsThatWouldAcceptOtherCertificatesAreRefused(String line, String reason) {
        assertThatThrownBy(() -> open("auth_http.ssl_options." + line)).hasMessageContaining(reason);
    }

    @Test
    void aLargeOrLateResponseIsAnOutage() throws Exception {
        body = "allow" + " ".repeat(HttpBackend.MAX_BODY_BYTES);
        assertOutage(logIn(), "exceeds the limit of 16 KiB");

        thawed = new CompletableFuture<>();
        open("auth_http.request_timeout = 200");
        assertOutage(logIn(), "request to " + base + "/user timed out after 200 ms");
    }

    @Test
    void aFrozenServiceGetsALimitedNumberOfRequestsAndNoStaleOnes() throws Exception {
        thawed = new CompletableFuture<>();
        List<CompletionStage<LoginResult>> logins = new ArrayList<>();
        while (logins.size() < 10_000
                && logins.stream()
                        .skip(Math.max(0, logins.size() - 1))
                        .noneMatch(each -> each.toCompletableFuture().isDone())) {
            logins.add(logIn());
        }
        assertOutage(logins.get(logins.size() - 1), "4096 requests are waiting");
        await().atMost(Duration.ofMinutes(1)).until(() -> requests.size() == HttpBackend.MAX_IN_FLIGHT);

        clock.addAndGet(backend.timeout().toMillis() + 1);
        thawed.complete(null);
        assertOutage(logins.get(logins.size() - 2), "timed out behind");
        assertThat(requests).hasSize(HttpBackend.MAX_IN_FLIGHT);
    }

    @Test
    void aUrlMayHaveALoginAndAQuery() throws Exception {
        open("auth_http.user_path = " + base.replace("//", "//mq:clover%40@") + "/user?key=clover");
        status = 500;

        assertOutage(logIn(), "HTTP 500 from " + base + "/user");
        assertThat(requests).containsExactly("/user?key=clover&username=ann&password=clover");
        assertThat(caller).isEqualTo("Basic bXE6Y2xvdmVyQA==");
    }

    @Test
    void anHttpsServiceIsVerifiedAndMayAskForACertificate() throws Exception {
        X509Bundle own = new CertificateBuilder()
                .subject("CN=localhost")
                .addSanDnsName("localhost")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                own.toKeyManagerFactory().getKeyManagers(),
                own.toTrustManagerFactory().getTrustManagers(),
                null);
        HttpsServer secure = HttpsServer.create(LOOPBACK, 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(tls) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters wanted = tls.getDefaultSSLParameters();
                wanted.setNeedClientAuth(true);
                parameters.setSSLParameters(wanted);
            }
        });
        server.stop(0);
        serve(secure, "https://127.0.0.1:");
        String files = """
                auth_http.ssl_options.cacertfile = %1$s
                auth_http.ssl_options.certfile = %1$s
                auth_http.ssl_options.keyfile = %2$s
                """.formatted(
                        Files.writeString(directory.resolve("own.pem"), own.getCertificatePEM()),
                        Files.writeString(directory.resolve("own.key"), own.getPrivateKeyPEM()));

        open("auth_http.ssl_options.sni = localhost");
        assertOutage(logIn(), "certification path");
        open(files);
        assertOutage(logIn(), "127.0.0.1 found");
        open(files + "auth_http.ssl_options.sni = localhost");
        assertThat(tags(logIn())).isEmpty();
        assertThat(caller).isEqualTo("CN=localhost");

        try (ServerSocket listener = tls.getServerSocketFactory().createServerSocket(0, 1, LOOPBACK.getAddress())) {
            listener.setSoTimeout(60_000);
            open(files + "auth_http.ssl_options.sni = localhost\nauth_http.ssl_options.versions.1 = tlsv1.2\n"
                    + "auth_http.user_path = https://127.0.0.1:" + listener.getLocalPort());
            CompletionStage<LoginResult> login = logIn();
            try (SSLSocket accepted = (SSLSocket) listener.accept()) {
                accepted.setNeedClientAuth(true);
                assertThat(accepted.getSession().getProtocol()).isEqualTo("TLSv1.2");
                accepted.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nallow".getBytes(UTF_8));
                assertThat(tags(login)).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "user_path = file:/clover, LEVERET_AUTH_HTTP_USER_URL: invalid URL",
        "topic_path = http://mq:clover x@host, LEVERET_AUTH_HTTP_TOPIC_URL: invalid URL",
        "request_timeout = 0, invalid timeout",
        "ssl_options.cacertfile = /absent, /absent cannot be read"
    })
    void wrongSettingsStopTheStart(String line, String reason) {
        assertThatThrownBy(() -> open("auth_http." + line))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("clover");
    }
}

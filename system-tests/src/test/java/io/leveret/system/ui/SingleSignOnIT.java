package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.auth.OidcProvider;
import io.leveret.system.auth.Slapd;
import io.leveret.system.harness.Balancer;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import io.leveret.testing.FreePorts;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Cookie;

/**
 * External logins in a real browser, through HAProxy with TLS under /mq/. Two admins take turns, and a login at the identity
 * provider always begins at one and ends at the other.
 */
@Tag("browser")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SingleSignOnIT {
    private static final String SSO = "Log in with single sign-on";
    private static final String USER = "header.bar";
    private static final Deque<AutoCloseable> STARTED = new ArrayDeque<>();

    private static OidcProvider provider;
    private static Slapd directory;
    private static Cluster cluster;
    private static Operator operator;
    private static String root;

    @BeforeAll
    static void start(@TempDir Path tempDirectory) throws Exception {
        Requirement.needs("haproxy", Balancer.PROGRAM, "-v");
        provider = started(OidcProvider.start());
        provider.account("ann", "rabbitmq.tag:management", "rabbitmq.configure:%2F/ann.*", "rabbitmq.read:%2F/*");
        provider.account("bob", "rabbitmq.tag:management", "rabbitmq.read:*/*");
        provider.account("guest", "rabbitmq.tag:management", "rabbitmq.read:*/*");
        provider.account("nobody", "rabbitmq.read:*/*");
        Map<String, String> settings = new HashMap<>(provider.variables());
        settings.put("LEVERET_AUTH_BACKENDS", "internal,oauth2,ldap");
        directory = started(Slapd.start());
        settings.put("LEVERET_LDAP_SERVERS", directory.host());
        settings.put("LEVERET_LDAP_PORT", String.valueOf(directory.port()));
        settings.put("LEVERET_LDAP_USER_DN_PATTERN", "uid=${username}," + Slapd.PEOPLE);
        settings.put("LEVERET_LDAP_TAG_QUERIES", "[{monitoring, {constant, true}}]");
        settings.put("LEVERET_ADMIN_OAUTH_ENABLED", "true");
        settings.put("LEVERET_ADMIN_OAUTH_CLIENT_ID", OidcProvider.PUBLIC_CLIENT);
        settings.put("LEVERET_ADMIN_OAUTH_DISABLE_BASIC_AUTH", "false");
        cluster = started(Cluster.start("single-sign-on", 1, settings));
        int other = FreePorts.choose(1).get(0);
        cluster.startOtherAdmin(other, 1);
        Balancer proxy =
                started(Balancer.beforeAdmin(cluster, ProxyIT.certificate(tempDirectory), """
                    server other 127.0.0.1:%d
                    use-server admin if { path_end /login/sso }
                    use-server other if { path_end /login-callback.html }
                """.formatted(other)));
        root = "https://localhost:" + proxy.port() + "/mq";
        provider.allowRedirects(List.of(root + "/js/oidc-oauth/login-callback.html", root + "/"));
        operator = started(new Operator(root));
    }

    private static <T extends AutoCloseable> T started(T process) {
        STARTED.push(process);
        return process;
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : STARTED) {
            each.close();
        }
    }

    @BeforeEach
    void nobodyIsLoggedIn() {
        operator.forgetsCookies();
    }

    private static void signsIn(String account) {
        operator.clicks(SSO);
        operator.reads("h1", "Sign in");
        operator.enters("Name", account);
        operator.enters("Password", OidcProvider.PASSWORD);
        operator.clicks("Sign in");
    }

    private static void addsQueue(String name) {
        operator.opens("/queues");
        operator.unfolds("Add a new queue");
        operator.enters("Name", name);
        operator.clicks("Add queue");
    }

    private static HttpResponse<String> api(String method, String path, String token) throws Exception {
        return cluster.http.send(
                HttpRequest.newBuilder(URI.create(cluster.adminUrl() + "/api" + path))
                        .header("Authorization", "Bearer " + token)
                        .method(method, HttpRequest.BodyPublishers.ofString("{}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void aUserSignsInActsWithinTheScopesAndSignsOut() throws Exception {
        operator.opens("/exchanges");
        operator.picture("single-sign-on");
        signsIn("ann");
        operator.reads(USER, "ann", "management");
        assertThat(operator.address()).isEqualTo(root + "/exchanges");
        assertThat(operator.cookies())
                .filteredOn(each -> each.getName().startsWith("leveret"))
                .allMatch(Cookie::isSecure)
                .allMatch(Cookie::isHttpOnly);

        addsQueue("ann.first");
        operator.reads(".banner.ok", "ann.first");
        addsQueue("foreign");
        operator.reads(".banner.bad", "Nothing was changed");
        assertThat(cluster.get("/api/queues").findValuesAsString("name")).containsExactly("ann.first");
        assertThat(cluster.get("/api/timeline").toString()).contains("\"ann\"").doesNotContainPattern("[\\w-]{256}");

        operator.clicks("Log out");
        operator.clicks("Sign out");
        operator.reads("main", SSO);
        operator.clicks(SSO);
        operator.reads("h1", "Sign in");
    }

    @Test
    void aUserWithoutTagsMayChangeToAnAccountThatIsNotItsInternalNamesake() {
        operator.opens("/users");
        signsIn("nobody");
        operator.reads(".banner.bad", "nobody has none of the tags");

        signsIn("guest");
        operator.reads("main", "This requires the tag administrator; guest has management");
    }

    @Test
    void theApiTakesATokenAndNeverTheRightsOfItsNamesake() throws Exception {
        String token = provider.token("guest");

        assertThat(api("GET", "/whoami", token).body())
                .isEqualTo("{\"name\":\"guest\",\"tags\":[\"management\"],\"is_internal_user\":false}");
        assertThat(api("GET", "/users", token).statusCode()).isEqualTo(401);
        assertThat(api("PUT", "/queues/%2F/by-token", token).body()).contains("Access refused");
        assertThat(cluster.api("GET", "/api/queues/%2F/by-token", "").status()).isEqualTo(404);
        assertThat(api("GET", "/health/checks/auth-backends", token).body()).contains("\"ok\"", "oauth2");

        Map<String, Object> claims = provider.claims("large", "rabbitmq.tag:management");
        claims.put("groups", "g".repeat(20_000));
        assertThat(api("GET", "/whoami", provider.sign(claims)).statusCode()).isEqualTo(200);
        claims.put("exp", 1);
        assertThat(api("GET", "/whoami", provider.sign(claims)).statusCode()).isEqualTo(401);
    }

    @Test
    void aUserOfTheDirectoryStaysLoggedInAtBothAdminsThroughAnOutage() throws Exception {
        operator.opens("/exchanges");
        operator.enters("User name", "guest");
        operator.enters("Password", Slapd.password("guest"));
        operator.clicks("Log in");
        operator.reads(USER, "guest", "monitoring");
        for (int turn = 0; turn < 4; turn++) {
            operator.opens("/users");
            operator.reads("main", "guest has monitoring");
        }

        directory.stop();
        try {
            reloadsUntil("you stay logged in");
        } finally {
            directory.restart();
        }
        reloadsUntil("amq.topic");
    }

    /** The last one, because the admins remember an outage for a while. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aLoginIsRenewedUntilTheProviderFailsAndThenOnlyInternalUsersGetIn() throws Exception {
        provider.setLifetime(Duration.ofSeconds(20));
        operator.opens("/exchanges");
        signsIn("bob");
        operator.reads(USER, "bob", "management");

        provider.account("bob", "rabbitmq.tag:monitoring", "rabbitmq.read:*/*");
        reloadsUntil("monitoring");

        provider.setDown(true);
        reloadsUntil("The identity provider is unavailable");
        operator.logsIn();
        operator.reads(USER, "guest", "administrator");
        for (String log : List.of("admin.log", "other-admin.log", "rabbit1.log")) {
            assertThat(Files.readString(cluster.directory().resolve(log)))
                    .as(log)
                    .doesNotContainPattern("[\\w-]{256}");
        }
    }

    private static void reloadsUntil(String words) {
        Awaitility.await(words).pollInterval(Duration.ofSeconds(1)).until(() -> {
            operator.opens("/exchanges");
            return operator.reads("body", "").contains(words);
        });
    }
}

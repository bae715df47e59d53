package io.leveret.system.auth;

import static io.leveret.system.auth.RunningClient.Activity.CONSUMER;
import static io.leveret.system.auth.RunningClient.Activity.LOGIN;
import static io.leveret.system.auth.RunningClient.Activity.NEW_CHANNEL;
import static io.leveret.system.auth.RunningClient.Activity.NEW_QUEUE;
import static io.leveret.system.auth.RunningClient.Activity.PUBLISHER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.leveret.system.auth.AccessComparison.Difference;
import io.leveret.system.auth.AccessComparison.Laxer;
import io.leveret.system.auth.AccessComparison.Stricter;
import io.leveret.system.auth.ClientComparison.Pair;
import io.leveret.system.auth.RunningClient.Activity;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.harness.Pause;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Changes passwords, groups, tokens and keys under running clients, and takes their backend down. Leveret must then allow
 * neither more nor less than RabbitMQ, apart from exactly the differences that the manual lists. Each scenario has its own
 * user, so that all of them run at the same time. A second node of Leveret has the other value of the backend's timer.
 */
@Tag("auth")
@Tag("rabbitmq")
class LoginsOverTimeIT {
    private static final List<Activity> EVERYTHING = List.of(Activity.values());
    private static final List<Activity> ALL_BUT_LOGIN = List.of(PUBLISHER, CONSUMER, NEW_CHANNEL, NEW_QUEUE);

    private static final Difference REVOCATION = new Stricter("PUBLISHER", "is revoked under a busy channel");
    private static final Difference LATE_REVOCATION =
            new Laxer("NEW_CHANNEL", "is revoked under an idle or new channel");
    private static final Difference OUTAGE = new Laxer("NEW_CHANNEL", "The backend is down");
    private static final Difference ROTATION = new Laxer("NEW_CHANNEL|NEW_QUEUE", "The user's password changes");
    private static final Difference EXPIRY = new Stricter("CONSUMER", "The token expires");
    private static final Difference WITHDRAWN_KEY = new Stricter("LOGIN", "A key that the provider has withdrawn");

    private static final String RECHECK = "LEVERET_AUTH_RECHECK_SECONDS";
    private static final String GRACE = "LEVERET_AUTH_EXPIRY_GRACE_SECONDS";

    /** Long enough for several rechecks, at an interval of one second. */
    private static final long PHASE_MILLIS = 4_000;

    /** After a new password and an outage, a publisher may stall for only a quarter of this interval. */
    private static final long LDAP_RECHECK_SECONDS = 12;

    private static final long LDAP_PHASE_MILLIS = (LDAP_RECHECK_SECONDS + 1) * 1_000;

    /** How long a node reuses an LDAP bind, and so does not notice a new password. */
    private static final long MAX_BIND_AGE_MILLIS = 30_000;

    private static final long SHORT_TOKEN_SECONDS = 15;

    /**
     * A RabbitMQ channel drops its cached permissions after an idle second, which a stall of this JVM could cause. A short
     * tick keeps it awake, so {@code NEW_CHANNEL} also stands for an idle channel. The tick also applies an expired token,
     * which by default takes up to a minute.
     */
    private static final String SHORT_TICK = "{rabbit, [{channel_tick_interval, 200}]}";

    @Test
    void ldap() throws Exception {
        try (Slapd slapd = Slapd.start();
                Cluster withDefaults = ldapFiles(slapd).startLeveret("ldap-default-recheck", false);
                AccessComparison both = AccessComparison.start(
                        "ldap-over-time", ldapFiles(slapd).withVariable(RECHECK, "" + LDAP_RECHECK_SECONDS), false);
                ClientComparison clients = new ClientComparison(both)) {
            Pair unchanged = clients.start("unchanged", addWriter(slapd, "unchanged"));
            Pair rotated = clients.start("rotated", addWriter(slapd, "rotated"));
            Pair removed = clients.start("removed", addWriter(slapd, "removed"));
            Pair recentlyRemoved = clients.startAt(withDefaults, "removed", Slapd.password("removed"));
            Pair removedLater = clients.start("removed-later", addWriter(slapd, "removed-later"));
            Pair deleted = clients.start("deleted", addWriter(slapd, "deleted"));
            Pair rotatedAndRemoved = clients.start("rotated-removed", addWriter(slapd, "rotated-removed"));

            slapd.setPassword("rotated", "second");
            slapd.setPassword("rotated-removed", "second");
            slapd.setMember("writers", "removed", false);
            slapd.delete("deleted");
            Pause.millis(MAX_BIND_AGE_MILLIS);
            slapd.setMember("writers", "rotated-removed", false);
            Pause.millis(LDAP_PHASE_MILLIS);
            clients.check(
                    "changes in the directory",
                    List.of(
                            unchanged.keeps(EVERYTHING),
                            rotated.keeps(ALL_BUT_LOGIN, ROTATION),
                            removed.keeps(List.of(CONSUMER, LOGIN), REVOCATION),
                            recentlyRemoved.keeps(List.of(PUBLISHER, CONSUMER, NEW_CHANNEL, LOGIN), LATE_REVOCATION),
                            deleted.keeps(List.of(CONSUMER), REVOCATION),
                            rotatedAndRemoved.keeps(List.of(CONSUMER), REVOCATION)));

            slapd.stop();
            Pause.millis(LDAP_PHASE_MILLIS);
            clients.check(
                    "outage",
                    List.of(
                            unchanged.keeps(List.of(PUBLISHER, CONSUMER, NEW_CHANNEL), OUTAGE),
                            removed.keeps(List.of(CONSUMER), REVOCATION)));

            slapd.restart();
            slapd.setMember("writers", "removed", true);
            slapd.setMember("writers", "removed-later", false);
            Pause.millis(LDAP_PHASE_MILLIS);
            clients.check(
                    "after the outage",
                    List.of(
                            unchanged.keeps(EVERYTHING),
                            rotated.keeps(List.of(PUBLISHER, CONSUMER)),
                            removedLater.keeps(List.of(CONSUMER, LOGIN), REVOCATION),
                            removed.keeps(List.of(CONSUMER, NEW_CHANNEL, NEW_QUEUE, LOGIN), REVOCATION)));
            // This comes last, because a login gives the node a bound connection for the user's older clients.
            clients.check(
                    "the new password",
                    List.of(clients.start("rotated", "second").keeps(EVERYTHING)));
            clients.assertAllDocumentedDifferencesOccurred("LDAP");
        }
    }

    /** Adds a user who may do everything, and returns the password. */
    private static String addWriter(Slapd slapd, String uid) throws Exception {
        slapd.add(uid);
        slapd.setMember("writers", uid, true);
        return Slapd.password(uid);
    }

    private static BrokerFiles ldapFiles(Slapd slapd) {
        String query = "{resource_access_query, {in_group, \"cn=writers," + Slapd.GROUPS + "\"}}";
        return new BrokerFiles("""
                        auth_backends.1 = internal
                        auth_backends.2 = ldap
                        auth_ldap.timeout = 30000
                        """ + slapd.settings())
                .withPlugins("rabbitmq_auth_backend_ldap")
                .withAdvanced("[" + SHORT_TICK + ", {rabbitmq_auth_backend_ldap, [" + query + "]}].");
    }

    @Test
    void http() throws Exception {
        try (AuthService service = new AuthService();
                Cluster withDefaults = service.files().startLeveret("http-default-recheck", false);
                AccessComparison both =
                        AccessComparison.start("http-over-time", service.files().withVariable(RECHECK, "1"), false);
                ClientComparison clients = new ClientComparison(both)) {
            Pair unchanged = clients.start("unchanged", "first");
            Pair rotated = clients.start("rotated", "first");
            Pair removed = clients.start("removed", "first");
            Pair recentlyRemoved = clients.startAt(withDefaults, "removed", "first");

            service.changedPasswords.put("rotated", "second");
            service.revoked.add("removed");
            Pause.millis(PHASE_MILLIS);
            Pair restarted = clients.start("rotated", "second");
            clients.check(
                    "changes at the service",
                    List.of(
                            unchanged.keeps(EVERYTHING),
                            restarted.keeps(EVERYTHING),
                            rotated.keeps(ALL_BUT_LOGIN),
                            removed.keeps(List.of(CONSUMER, LOGIN), REVOCATION),
                            recentlyRemoved.keeps(List.of(PUBLISHER, CONSUMER, NEW_CHANNEL, LOGIN), LATE_REVOCATION)));

            service.isDown = true;
            Pause.millis(PHASE_MILLIS);
            clients.check(
                    "outage",
                    List.of(
                            unchanged.keeps(List.of(PUBLISHER, CONSUMER, NEW_CHANNEL), OUTAGE),
                            removed.keeps(List.of(CONSUMER), REVOCATION)));

            service.revoked.remove("removed");
            service.revoked.add("unchanged");
            service.isDown = false;
            Pause.millis(PHASE_MILLIS);
            clients.check(
                    "after the outage",
                    List.of(
                            restarted.keeps(EVERYTHING),
                            rotated.keeps(ALL_BUT_LOGIN),
                            unchanged.keeps(List.of(CONSUMER, LOGIN), REVOCATION),
                            removed.keeps(List.of(CONSUMER, NEW_CHANNEL, NEW_QUEUE, LOGIN), REVOCATION)));
            clients.assertAllDocumentedDifferencesOccurred("HTTP");
        }
    }

    /** Initially accepts every user with the password "first", and allows everything. Thread-safe. */
    private static final class AuthService implements AutoCloseable {
        private final HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        private final Map<String, String> changedPasswords = new ConcurrentHashMap<>();
        /** The users who may use no queue or exchange. */
        private final Set<String> revoked = ConcurrentHashMap.newKeySet();

        private volatile boolean isDown;

        AuthService() throws IOException {
            server.createContext("/", this::serve);
            server.start();
        }

        BrokerFiles files() {
            return new BrokerFiles("""
                            auth_backends.1 = internal
                            auth_backends.2 = http
                            auth_http.user_path = %1$s/user
                            auth_http.vhost_path = %1$s/vhost
                            auth_http.resource_path = %1$s/resource
                            auth_http.topic_path = %1$s/topic
                            auth_http.connection_timeout = 30000
                            auth_http.request_timeout = 30000
                            """.formatted(
                                    "http://127.0.0.1:" + server.getAddress().getPort()))
                    .withPlugins("rabbitmq_auth_backend_http")
                    .withAdvanced("[" + SHORT_TICK + "].");
        }

        private void serve(HttpExchange exchange) throws IOException {
            Map<String, String> query = new HashMap<>();
            for (String each : exchange.getRequestURI().getQuery().split("&", -1)) {
                String[] pair = each.split("=", 2);
                query.put(pair[0], pair[1]);
            }
            String user = query.get("username");
            boolean isAllowed = switch (exchange.getRequestURI().getPath()) {
                case "/user" -> changedPasswords.getOrDefault(user, "first").equals(query.get("password"));
                case "/vhost" -> true;
                default -> !revoked.contains(user);
            };
            byte[] body = (isAllowed ? "allow" : "deny").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(isDown ? 503 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }

    @Test
    void oauth() throws Exception {
        try (OidcProvider provider = OidcProvider.start();
                Cluster withoutExpiry =
                        oauthFiles(provider).withVariable(GRACE, "never").startLeveret("oauth-never", false);
                AccessComparison both = AccessComparison.start(
                        "oauth-over-time", oauthFiles(provider).withVariable(GRACE, "1"), false);
                ClientComparison clients = new ClientComparison(both)) {
            ControlApi control = new ControlApi(both.leveret());
            awaitBackendHealth(control, true);
            awaitBackendHealth(new ControlApi(withoutExpiry), true);
            Pair oldKey = clients.start("old-key", token(provider, "old-key", 3_600));
            Pair removed = clients.start("removed", token(provider, "removed", 3_600));
            Pair outlasting =
                    clients.startAt(withoutExpiry, "outlasting", token(provider, "outlasting", SHORT_TOKEN_SECONDS));
            Pair expired = clients.start("expired", token(provider, "expired", SHORT_TOKEN_SECONDS));
            Pair renewed = clients.start("renewed", token(provider, "renewed", SHORT_TOKEN_SECONDS));

            provider.rotateKey(true);
            renewed.renew(token(provider, "renewed", 3_600));
            removed.renew(provider.sign(provider.claims("removed", "rabbitmq.read:%2F/other")));
            Pause.millis(SHORT_TOKEN_SECONDS * 1_000 + PHASE_MILLIS);
            clients.check(
                    "a new key, and expired tokens",
                    List.of(
                            oldKey.keeps(EVERYTHING),
                            renewed.keeps(EVERYTHING),
                            removed.keeps(List.of(CONSUMER, LOGIN)),
                            expired.keeps(List.of(), EXPIRY),
                            outlasting.keeps(List.of(CONSUMER))));

            provider.setDown(true);
            awaitBackendHealth(control, false);
            clients.check("outage", List.of(oldKey.keeps(EVERYTHING), renewed.keeps(EVERYTHING)));

            provider.rotateKey(false);
            provider.setDown(false);
            clients.check(
                    "withdrawn keys",
                    List.of(oldKey.keeps(ALL_BUT_LOGIN, WITHDRAWN_KEY), renewed.keeps(ALL_BUT_LOGIN, WITHDRAWN_KEY)));

            awaitBackendHealth(control, true);
            renewed.renew(token(provider, "renewed", 3_600));
            clients.check(
                    "a token with the newest key", List.of(oldKey.keeps(ALL_BUT_LOGIN), renewed.keeps(EVERYTHING)));
            clients.assertAllDocumentedDifferencesOccurred("OAuth 2");
        }
    }

    private static BrokerFiles oauthFiles(OidcProvider provider) {
        return new BrokerFiles("""
                        auth_backends.1 = internal
                        auth_backends.2 = rabbit_auth_backend_oauth2
                        auth_oauth2.resource_server_id = rabbitmq
                        auth_oauth2.issuer = %s
                        auth_oauth2.https.cacertfile = %s
                        """.formatted(provider.issuer(), provider.authority()))
                .withPlugins("rabbitmq_auth_backend_oauth2")
                .withAdvanced("[" + SHORT_TICK + "].");
    }

    /** Returns a token with all permissions, signed with the provider's current key. */
    private static String token(OidcProvider provider, String user, long seconds) throws Exception {
        Map<String, Object> claims =
                provider.claims(user, "rabbitmq.configure:*/*", "rabbitmq.write:*/*", "rabbitmq.read:*/*");
        claims.put("exp", Instant.now().getEpochSecond() + seconds);
        return provider.sign(claims);
    }

    /** Makes the node probe its backend until it finds this state. */
    private static void awaitBackendHealth(ControlApi node, boolean isUp) {
        await().untilAsserted(() -> assertThat(node.get(1, "/node/auth-backends")
                        .path(0)
                        .path("fault")
                        .asString("")
                        .isEmpty())
                .as("the backend is up")
                .isEqualTo(isUp));
    }
}

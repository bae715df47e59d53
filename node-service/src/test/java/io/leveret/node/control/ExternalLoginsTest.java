package io.leveret.node.control;

import static io.leveret.node.control.ExternalUsers.USER;
import static io.leveret.node.control.ExternalUsers.authenticate;
import static io.leveret.node.control.ExternalUsers.caller;
import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.impl.CredentialsProvider;
import com.rabbitmq.client.impl.CredentialsRefreshService;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.server.ControlFixture;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An external user who has the name of an internal administrator: in tickets, on connections, and as an author. */
class ExternalLoginsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static ExternalUsers users;
    private static ControlFixture node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        users = new ExternalUsers();
        node = new ControlFixture(directory, users.settings());
        node.define(FeatureFlags.changeToEnable(Feature.EXTERNAL_AUTHORS.flag()));
        ask("PUT", "/users/u", "{'password':'internal','tags':'administrator'}", "");
        ask("PUT", "/permissions/%2F/u", "{'configure':'.*','write':'.*','read':'.*'}", "");
        await().atMost(PATIENCE).until(() -> !node.get("/auth-backends").body().contains("\"fault\":\""));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
        users.close();
    }

    private static ControlFixture.Reply ask(String method, String path, String body, String user) {
        return node.ask(method, path, body.replace('\'', '"'), user);
    }

    private static Connection connect(String secret) throws Exception {
        return factory(secret).newConnection();
    }

    private static ConnectionFactory factory(String secret) {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort);
        factory.setUsername(USER);
        factory.setPassword(secret);
        factory.setAutomaticRecoveryEnabled(false);
        return factory;
    }

    @Test
    void anOlderAdminGetsOnlyInternalUsersAndABearerTokenGoesNowhereElse() {
        expect(401, authenticate(node, "", "ldap"));
        expect(200, "administrator", authenticate(node, "", "internal"));
        expect(401, authenticate(node, "?with=token", "ldap"));
        expect(200, "\"tags\":[\"policymaker\"]", authenticate(node, "?with=password", "ldap"));
    }

    @Test
    void tagsMayDependOnTheVhostOfALoginIfItExists() {
        String login = "{'username':'u','password':'ldap','peer_host':'127.0.0.1','vhost':'tagged'}";
        expect(200, "[\"policymaker\"]", ask("POST", "/authenticate?with=password", login, ""));
        expect(201, ask("PUT", "/vhosts/tagged", "{}", ""));
        expect(200, "[\"policymaker\",\"impersonator\"]", ask("POST", "/authenticate?with=password", login, ""));
        expect(200, "impersonator", ask("POST", "/explain-login?vhost=tagged", login, ""));
        expect(200, "[\"policymaker\"]", authenticate(node, "?with=password", "ldap"));
    }

    @Test
    void aTicketHidesThePasswordCannotBeChangedAndEndsWithThePassword() {
        String ticket = caller(node, "http");
        assertThat(new String(Base64.getUrlDecoder().decode(ticket), StandardCharsets.ISO_8859_1))
                .doesNotContain("http");
        expect(200, authenticate(node, "?with=ticket", ticket));
        String changed = (ticket.startsWith("A") ? "B" : "A") + ticket.substring(1);
        expect(401, authenticate(node, "?with=ticket", changed));
        expect(401, ask("GET", "/overview", "", changed));
        expect(401, authenticate(node, "?with=ticket", USER));
        users.servicePassword = "another";
        try {
            expect(401, authenticate(node, "?with=ticket", ticket));
        } finally {
            users.servicePassword = "http";
        }
    }

    @Test
    void aNodeWithoutTheEntryOfATicketNeitherAllowsNorEndsItsLogin(@TempDir Path directory) throws Exception {
        String byToken = caller(node, users.grant("oauth2", Set.of()));
        try (ControlFixture other = new ControlFixture(directory)) {
            for (String ticket : List.of(caller(node, "http"), byToken)) {
                expect(502, "not in auth_backends", authenticate(other, "?with=ticket", ticket));
            }
        }
    }

    @Test
    void whoCreatesAVhostGivesNothingToTheInternalUserOfThatName() {
        expect(201, ask("PUT", "/vhosts/new", "{}", caller(node, "ldap")));
        expect(404, node.get("/permissions/new/u"));
    }

    @Test
    void anOutageIsNoRefusal() throws Exception {
        String ticket = caller(node, users.grant("http", Set.of("configure:q")));
        users.isServiceBroken = true;
        try {
            expect(502, "auth_backend_unavailable", ask("PUT", "/queues/%2F/q", "{}", ticket));
            expect(502, "backend 'http' is unavailable", authenticate(node, "?with=ticket", ticket));
            expect(200, "\"backend\":\"http\",\"fault\":\"", node.get("/auth-backends"));
            assertThatThrownBy(() -> connect("http")).hasStackTraceContaining("backend 'http' is unavailable");
            connect("internal").close();
        } finally {
            users.isServiceBroken = false;
        }
        await().atMost(PATIENCE)
                .until(() -> authenticate(node, "?with=ticket", ticket).status() == 200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ldap", "http", "oauth2"})
    void aShovelRunsWithTheStoredGrantAndKeepsItThroughExportAndImport(String backend) throws Exception {
        String path = "/parameters/shovel/%2F/" + backend;
        String shovel = "{'value':{'src-uri':'amqp://','src-queue':'from','dest-uri':'amqp://'}}";
        ask("PUT", "/queues/%2F/from", "{'durable':true}", "");
        ask("PUT", "/exchanges/%2F/secret", "{'type':'fanout'}", "");
        ask("POST", "/bindings/%2F/e/secret/q/from", "{}", "");
        expect(400, "'from'", ask("PUT", path, shovel, caller(node, users.grant(backend, Set.of()))));
        expect(201, ask("PUT", path, shovel, caller(node, users.grant(backend, Set.of("read:from")))));
        users.grant(backend, Set.of());

        String export = node.get("/definitions/%2F").body();
        assertThat(export).contains("\"author\":\"u (" + backend + ")\"", "read:%2F/from");
        expect(204, ask("DELETE", path, "", ""));
        assertThat(node.ask("POST", "/definitions/%2F", export).status()).isLessThan(300);

        // The shovel reads the message, and would publish it to the same exchange. The internal user might do that.
        ask("POST", "/exchanges/%2F/secret/publish", "{'properties':{},'payload':'','routing_key':''}", "");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(node.get("/shovels").body())
                        .contains("exchange 'secret'", "exceeds the permissions that '" + backend + "' gave"));
        ask("DELETE", path, "", "");
        ask("DELETE", "/queues/%2F/from", "", "");
    }

    @Test
    void aRightOnAQueueIsNoRightOnTheExchangeOfThatName() throws Exception {
        String shovel = "{'value':{'src-uri':'amqp://','src-queue':'pay','dest-uri':'amqp://','dest-exchange':'pay'}}";
        String ticket = caller(node, users.grant("http", Set.of("read:pay", "queue-write:pay")));
        expect(400, "access to exchange 'pay'", ask("PUT", "/parameters/shovel/%2F/pay", shovel, ticket));
    }

    @Test
    void aChannelKeepsItsOrderWhileItsBackendIsAsked() throws Exception {
        ask("PUT", "/queues/%2F/ordered", "{}", "");
        ask("POST", "/bindings/%2F/e/amq.topic/q/ordered", "{'routing_key':'#'}", "");
        Set<String> rights = Set.of("write:amq.topic", "topic-write:0", "topic-write:1", "read:ordered");
        try (Connection connection = connect(users.grant("http", rights))) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (int i = 0; i < 100; i++) {
                channel.basicPublish("amq.topic", String.valueOf(i / 50), null, new byte[] {(byte) i});
            }
            channel.waitForConfirmsOrDie(PATIENCE.toMillis());
            for (int i = 0; i < 100; i++) {
                assertThat(channel.basicGet("ordered", true).getBody()).containsExactly(i);
            }
            // Each new name would be a new question.
            assertThatThrownBy(() -> channel.queueDeclare("", false, true, true, Map.of()))
                    .hasStackTraceContaining("access to queue 'amq.gen-");
        }
    }

    @Test
    void anExpiredTokenClosesItsConnectionUnlessItIsRenewed() throws Exception {
        users.grant("oauth2", Set.of());
        String brief = users.token(USER, Instant.now().plusSeconds(6));
        Renewal renewal = new Renewal(brief);
        ConnectionFactory factory = factory("");
        factory.setCredentialsProvider(renewal);
        factory.setCredentialsRefreshService(renewal);
        Connection renewed = factory.newConnection();
        Connection expiring = connect(brief);
        renewal.send(users.grant("oauth2", Set.of("configure:later")));
        await().atMost(PATIENCE).until(() -> !expiring.isOpen());
        assertThat(expiring.getCloseReason()).hasMessageContaining("the token of user 'u' expired");
        renewed.createChannel().queueDeclare("later", false, true, true, Map.of());
        expect(401, authenticate(node, "?with=token", brief));

        String stranger = users.token("other", Instant.now().plusSeconds(3_600));
        renewal.send(stranger);
        await().atMost(PATIENCE).until(() -> !renewed.isOpen());
        assertThat(renewed.getCloseReason()).hasMessageContaining("is for user 'other'");
    }

    @Test
    void explainLoginNamesEachBackendAndTheRightsButNoSecret() throws Exception {
        users.grant("http", Set.of("read:q"));
        users.servicePassword = "sesame";
        try {
            String body = ask(
                            "POST",
                            "/explain-login?vhost=%2F&queue=q",
                            "{'username':'u','password':'sesame','peer_host':'127.0.0.1'}",
                            "")
                    .body();
            assertThat(body)
                    .containsSubsequence("oauth2", "refused", "ldap", "refused", "http", "accepted", "policymaker")
                    .contains("write queue 'q'\",\"outcome\":\"refused", "read queue 'q'\",\"outcome\":\"allowed")
                    .doesNotContain("sesame");
        } finally {
            users.servicePassword = "http";
        }
    }

    /** Makes the client send update-secret when the test wants it. */
    private static final class Renewal implements CredentialsProvider, CredentialsRefreshService {
        private volatile String token;
        private Callable<Boolean> update;

        Renewal(String token) {
            this.token = token;
        }

        void send(String next) throws Exception {
            token = next;
            update.call();
        }

        @Override
        public String getUsername() {
            return "";
        }

        @Override
        public String getPassword() {
            return token;
        }

        @Override
        public Duration getTimeBeforeExpiration() {
            return Duration.ofHours(1);
        }

        @Override
        public String register(CredentialsProvider provider, Callable<Boolean> refreshAction) {
            update = refreshAction;
            return "the only one";
        }

        @Override
        public void unregister(CredentialsProvider provider, String registration) {}

        @Override
        public boolean isApproachingExpiration(Duration timeBeforeExpiration) {
            return false;
        }
    }
}

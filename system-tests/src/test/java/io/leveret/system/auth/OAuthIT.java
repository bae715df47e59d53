package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.impl.CredentialsProvider;
import com.rabbitmq.client.impl.CredentialsRefreshService;
import com.rabbitmq.client.impl.DefaultCredentialsProvider;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The life of tokens and keys, at a node that finds a real provider by discovery. */
@Tag("auth")
class OAuthIT {
    private static final String[] ALL = {"rabbitmq.configure:*/*", "rabbitmq.write:*/*", "rabbitmq.read:*/*"};

    private static OidcProvider provider;
    private static Cluster cluster;
    private static ControlApi control;

    private final List<String> tokens = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        provider = OidcProvider.start();
        provider.account("shop", ALL);
        Map<String, String> settings = new HashMap<>(provider.variables());
        settings.put("LEVERET_AUTH_BACKENDS", "oauth2,internal");
        settings.put("LEVERET_AUTH_EXPIRY_GRACE_SECONDS", "1");
        settings.put("LEVERET_BIND", "127.0.0.1");
        settings.put("LEVERET_LOG_LEVEL", "debug");
        cluster = Cluster.startWithoutAdmin("oauth", 1, settings);
        control = new ControlApi(cluster);
        await().until(() -> health().isEmpty());
    }

    @AfterAll
    static void stop() throws Exception {
        if (provider != null) {
            provider.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void noTokenIsInTheLog() throws Exception {
        assertThat(tokens).isNotEmpty();
        assertThat(hasPartOfAToken(log())).as("see %s", cluster.directory()).isFalse();
    }

    private boolean hasPartOfAToken(String text) {
        return tokens.stream()
                .flatMap(each -> Stream.of(each.split("\\.")))
                .anyMatch(part -> text.contains(part.substring(0, 20)));
    }

    private static String log() throws IOException {
        return Files.readString(cluster.directory().resolve("rabbit1.log"));
    }

    /** Probes the provider, and returns the fault. */
    private static String health() throws Exception {
        return control.get(1, "/node/auth-backends").path(0).path("fault").asString("");
    }

    private String used(String token) {
        tokens.add(token);
        return token;
    }

    private Connection connect(String token) throws Exception {
        return new Visitor(cluster, "", used(token)).connect("/");
    }

    private String explanation(String token) throws Exception {
        String body = "{'username':'','password':'%s','peer_host':'127.0.0.1'}".formatted(used(token));
        String explanation = control.send(1, "POST", "/explain-login", body).body();
        assertThat(hasPartOfAToken(explanation)).as(explanation).isFalse();
        return explanation;
    }

    private void awaitAccepted(String token) {
        await().until(() -> explanation(token).contains("\"accepted\""));
    }

    private static String expiringIn(Duration time, String... scopes) throws Exception {
        Map<String, Object> claims = provider.claims("shop", scopes);
        claims.put("exp", Instant.now().plus(time).getEpochSecond());
        return provider.sign(claims);
    }

    @Test
    void aTokenOfTheProviderMovesMessagesAndARefusalNamesTheScope() throws Exception {
        try (Connection connection = connect(provider.token("shop"))) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            String queue = channel.queueDeclare().getQueue();
            channel.basicPublish("", queue, null, new byte[] {7});
            channel.waitForConfirmsOrDie(60_000);
            assertThat(channel.basicGet(queue, true).getBody()).containsExactly(7);

            assertThatThrownBy(() -> channel.queueBind(queue, "amq.topic", "a.b"))
                    .cause()
                    .hasMessageContaining("the token has no scope read:%2F/amq.topic/a.b");
        }
    }

    @Test
    void aTokenOf12KilobytesLogsInAndRenews() throws Exception {
        Map<String, Object> claims = provider.claims("shop", ALL);
        claims.put("groups", "g".repeat(9_000));
        String token = provider.sign(claims);
        assertThat(token).hasSizeGreaterThan(12_000);

        try (Renewing client = new Renewing(token)) {
            assertThat(client.renew(token)).isTrue();
            assertThat(client.connection.createChannel().queueDeclare().getQueue())
                    .isNotEmpty();
        }
    }

    /** A connection whose client sends update-secret when the test tells it to. */
    private final class Renewing implements CredentialsRefreshService, AutoCloseable {
        private final Connection connection;
        private volatile String token;
        private Callable<Boolean> refresh;

        Renewing(String first) throws Exception {
            token = used(first);
            ConnectionFactory factory = new ConnectionFactory();
            factory.setHost(cluster.host(1));
            factory.setPort(cluster.amqpPort(1));
            factory.setAutomaticRecoveryEnabled(false);
            factory.setHandshakeTimeout(Cluster.HANDSHAKE_MILLIS);
            factory.setCredentialsRefreshService(this);
            factory.setCredentialsProvider(new DefaultCredentialsProvider("", "") {
                @Override
                public String getPassword() {
                    return token;
                }

                @Override
                public Duration getTimeBeforeExpiration() {
                    return Duration.ofHours(1);
                }
            });
            connection = factory.newConnection();
        }

        boolean renew(String next) throws Exception {
            token = used(next);
            return refresh.call();
        }

        @Override
        public String register(CredentialsProvider credentials, Callable<Boolean> action) {
            refresh = action;
            return "only";
        }

        @Override
        public void unregister(CredentialsProvider credentials, String id) {}

        @Override
        public boolean isApproachingExpiration(Duration left) {
            return false;
        }

        @Override
        public void close() {
            connection.abort();
        }
    }

    @Test
    void aRenewalMustBeForTheSameUser() throws Exception {
        try (Renewing client = new Renewing(provider.token("shop"))) {
            assertThat(client.renew(provider.sign(provider.claims("other", ALL))))
                    .isFalse();

            await().until(() -> !client.connection.isOpen());
            assertThat(client.connection.getCloseReason()).hasMessageContaining("the new token is for user 'other'");
        }
    }

    @Test
    void aConnectionIsClosedAfterItsTokenExpiresUnlessItIsRenewed() throws Exception {
        String brief = expiringIn(Duration.ofSeconds(15), "rabbitmq.read:*/*");
        try (Renewing renewed = new Renewing(brief)) {
            Connection left = connect(brief);
            Channel channel = renewed.connection.createChannel();
            assertThat(renewed.renew(provider.token("shop"))).isTrue();

            await().until(() -> !left.isOpen());
            assertThat(left.getCloseReason()).hasMessageContaining("the token of user 'shop' expired");
            assertThat(channel.queueDeclare().getQueue())
                    .as("with the new scopes")
                    .isNotEmpty();
        }
        assertThatThrownBy(() -> connect(brief)).isInstanceOf(AuthenticationFailureException.class);
        assertThat(log()).contains("oauth2: the token expired at");
    }

    @Test
    void keysRotateWithoutARestart() throws Exception {
        String old = provider.token("shop");
        try (Connection open = connect(old)) {
            provider.rotateKey(true);
            awaitAccepted(provider.token("shop"));
            connect(provider.token("shop")).close();
            connect(old).close();

            provider.rotateKey(false);
            awaitAccepted(provider.token("shop"));
            assertThat(explanation(old)).contains("is not among the provider's public keys");
            assertThatThrownBy(() -> connect(old)).isInstanceOf(AuthenticationFailureException.class);
            assertThat(open.createChannel().queueDeclare().getQueue()).isNotEmpty();
        }
    }

    @Test
    void knownKeysAndInternalUsersWorkWhileTheProviderIsDown() throws Exception {
        String known = provider.token("shop");
        String unknown = provider.sign(Map.of("kid", "next"), provider.claims("shop", ALL));
        provider.setDown(true);
        try {
            await().until(() -> health().contains("HTTP 503 from " + provider.issuer()));

            connect(known).close();
            cluster.connect(1).close();
            assertThatThrownBy(() -> connect(unknown)).isInstanceOf(IOException.class);
            assertThat(explanation(unknown)).contains("unavailable", "HTTP 503");
        } finally {
            provider.setDown(false);
        }
        await().until(() -> health().isEmpty());
        assertThat(explanation(unknown)).contains("is not among");
    }
}

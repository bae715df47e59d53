package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.auth.AccessComparison.Laxer;
import io.leveret.system.auth.AccessComparison.Stricter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same tokens at Leveret and at RabbitMQ. */
@Tag("auth")
@Tag("rabbitmq")
class OAuthComparisonIT {
    private static final List<Probe> LOGIN = List.of(Probe.login());
    private static final List<Probe> PROBES = List.of(
            Probe.vhost("/"),
            Probe.vhost("shop"),
            Probe.declareQueue("/", "a.log"),
            Probe.declareQueue("/", "a.log.log"),
            Probe.declareQueue("shop", "a b"),
            Probe.declareExchange("shop", "orders"),
            Probe.consume("shop", "orders"),
            Probe.publish("/", "", "q"),
            Probe.publish("/", "amq.topic", "/.ann"),
            Probe.publish("shop", "amq.topic", "shop.ann"),
            Probe.publish("shop", "amq.topic", "shop.bob"),
            Probe.publish("shop", "topic-shop", "k"),
            Probe.bind("shop", "orders", "amq.topic", "eu.#"),
            Probe.bind("shop", "orders", "amq.topic", "us.#"));

    private static OidcProvider provider;
    private static AccessComparison both;

    @BeforeAll
    static void start() throws Exception {
        provider = OidcProvider.start();
        BrokerFiles files = new BrokerFiles("""
                auth_backends.1 = rabbit_auth_backend_oauth2
                auth_backends.2 = internal
                auth_oauth2.resource_server_id = rabbitmq
                auth_oauth2.resource_server_type = mq
                auth_oauth2.issuer = %s
                auth_oauth2.https.cacertfile = %s
                auth_oauth2.preferred_username_claims.1 = upn
                auth_oauth2.preferred_username_claims.2 = email
                auth_oauth2.preferred_username_claims.3 = nickname
                """.formatted(provider.issuer(), provider.authority()))
                .withAdvanced("""
                        [{rabbitmq_auth_backend_oauth2, [{resource_servers, #{
                          <<"extra">> => [{extra_scopes_source, <<"roles">>}],
                          <<"alias">> => [{scope_prefix, <<"">>}, {scope_aliases, #{<<"clerk">> => [<<"read:shop/*">>]}}],
                          <<"both">> => [{extra_scopes_source, <<"roles">>}, {scope_aliases, #{<<"clerk">> => [<<"both.read:shop/*">>]}}]
                        }}]}].""")
                .withPlugins("rabbitmq_auth_backend_oauth2")
                .withObjectsOf(PROBES);
        both = AccessComparison.start("oauth-comparison", files, false);
    }

    @AfterAll
    static void stop() {
        if (provider != null) {
            provider.close();
        }
        if (both != null) {
            both.close();
        }
    }

    /** A valid token of ann, changed by pairs of claim and value. Null removes a claim. */
    private static String token(Object... changes) throws Exception {
        Map<String, Object> claims = provider.claims("ann");
        for (int i = 0; i < changes.length; i += 2) {
            claims.put((String) changes[i], changes[i + 1]);
        }
        claims.values().removeIf(each -> each == null);
        return provider.sign(claims);
    }

    private static List<String> allowed(Object... changes) throws Exception {
        return both.compare("ignored", token(changes), PROBES);
    }

    @Test
    void scopesAllowTheSame() throws Exception {
        provider.account("ann", "rabbitmq.configure:*/*", "rabbitmq.write:*/*", "rabbitmq.read:*/*");
        assertThat(both.compare("", provider.token("ann"), PROBES))
                .hasSize(8)
                .noneMatch(each -> each.contains("topic"));

        assertThat(allowed(
                        "scope",
                        "rabbitmq.configure:%2F/*.log rabbitmq.configure:s*p/a+b other.read:*/* rabbitmq.read:*"))
                .containsExactly("vhost /", "vhost shop", "declare queue / a.log", "declare queue shop a b");
        assertThat(allowed("scope", List.of("rabbitmq.write:shop/orders", "rabbitmq.read:shop/amq.*/eu.*")))
                .containsExactly("vhost shop", "bind shop orders amq.topic eu.#");
    }

    @Test
    void variablesAllowTheSameOrLess() throws Exception {
        String own = "rabbitmq.write:*/amq.topic/{vhost}.{sub}";
        assertThat(allowed("scope", own + " rabbitmq.write:*/topic-{vhost}/*"))
                .containsExactly("vhost /", "vhost shop", "publish shop amq.topic shop.ann");
        assertThat(allowed("scope", "rabbitmq.write:shop/topic-* rabbitmq.write:*/topic-{vhost}/*"))
                .containsExactly("vhost /", "vhost shop", "publish shop topic-shop k");

        assertThat(both.compare(
                        "",
                        token("scope", own, "sub", "*"),
                        PROBES,
                        new Stricter("publish shop amq.topic .*", "A star in the value of a scope's variable")))
                .containsExactly("vhost /", "vhost shop");
    }

    @Test
    void otherClaimsAndAliasesAllowTheSame() throws Exception {
        List<String> reading = List.of("vhost shop", "consume shop orders");
        Object keycloak = Map.of("permissions", List.of(Map.of("scopes", List.of("rabbitmq.read:shop/*"))));
        Object details = List.of(
                Map.of("type", "mq", "locations", "cluster:rabbit*/vhost:shop/queue:orders", "actions", "read"),
                Map.of("type", "mq", "locations", "cluster:other", "actions", "write"),
                Map.of("type", "other", "locations", "cluster:rabbitmq", "actions", "write"));

        assertThat(allowed("authorization", keycloak)).isEqualTo(reading);
        assertThat(allowed("authorization_details", details)).isEqualTo(reading);
        assertThat(allowed("aud", "extra", "roles", Map.of("extra", "read:shop/*", "rabbitmq", "write:*/*")))
                .isEqualTo(reading);
        assertThat(allowed("aud", "alias", "scope", "clerk alias.write:*/*")).isEqualTo(reading);
        assertThat(allowed("aud", "both", "roles", List.of("clerk"), "scope", "both.write:*/*"))
                .isEqualTo(reading);
    }

    @Test
    void theSameClaimNamesTheUser() throws Exception {
        List<Probe> names = List.of("u", "e", "n", "ann").stream()
                .map(name -> new Probe(name, "/", "", "", visitor -> publishesAs(visitor, name)))
                .toList();
        String scope = "rabbitmq.write:*/*";

        assertThat(both.compare("", token("scope", scope, "upn", "u", "email", "e", "nickname", "n"), names))
                .containsExactly("u");
        assertThat(both.compare("", token("scope", scope, "email", "e", "nickname", "n"), names))
                .containsExactly("e");
        assertThat(both.compare("e", token("scope", scope), names)).containsExactly("ann");
    }

    /** A broker closes the channel if a message's user-id is not the connection's user. */
    private static boolean publishesAs(Visitor visitor, String name) throws Exception {
        try (Connection connection = visitor.connect("/")) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish(
                    "", "q", new AMQP.BasicProperties.Builder().userId(name).build(), new byte[1]);
            try {
                return channel.waitForConfirms(60_000);
            } catch (ShutdownSignalException refused) {
                assertThat(refused).hasMessageContaining("user_id");
                return false;
            }
        }
    }

    @Test
    void aTokenWithAnInternalUsersNameHasOnlyItsScopes() throws Exception {
        assertThat(both.compare("guest", token("sub", "guest", "scope", "rabbitmq.read:%2F/none"), PROBES))
                .containsExactly("vhost /");
        assertThat(both.compare("guest", "guest", PROBES)).contains("declare queue / a.log");
    }

    @Test
    void aLargeTokenIsAcceptedOnlyHere() throws Exception {
        String large = token("scope", "rabbitmq.read:*/*", "groups", "g".repeat(9_000));
        both.compare("", large, List.of(Probe.vhost("/")), new Laxer("vhost /", "A token of 12 KB"));
    }

    @Test
    void invalidTokensAreRefusedAndSomeOnlyHere() throws Exception {
        long now = Instant.now().getEpochSecond();
        assertThat(both.compare("", token(), LOGIN)).containsExactly("login");
        for (String each : List.of(
                token("exp", now - 1),
                token("aud", "other"),
                token("aud", List.of("rabbitmq", "extra")),
                provider.sign(Map.of("alg", "none"), provider.claims("ann")).replaceFirst("[^.]*$", ""),
                provider.sign(Map.of("alg", "HS256"), provider.claims("ann")),
                provider.sign(Map.of("kid", "absent"), provider.claims("ann")))) {
            assertThat(both.compare("", each, LOGIN)).isEmpty();
        }

        both.compare("", token("exp", null), LOGIN, new Stricter("login", "A token without `exp`"));
        both.compare("", token("exp", "soon"), LOGIN, new Stricter("login", "An `exp` or `nbf` that is no number"));
        both.compare("", token("nbf", now + 1_800), LOGIN, new Stricter("login", "A token whose `nbf` is"));
        both.compare(
                "", token("iss", "https://other.invalid"), LOGIN, new Stricter("login", "A token whose `iss` is not"));
    }
}

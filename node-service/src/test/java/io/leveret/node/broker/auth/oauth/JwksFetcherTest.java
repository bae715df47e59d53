package io.leveret.node.broker.auth.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.nimbusds.jose.jwk.RSAKey;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class JwksFetcherTest extends TokenFixture {
    private static final String DISCOVERY = "/realm/.well-known/openid-configuration";

    private final Map<String, Object> documents = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Set<Integer> clientPorts = ConcurrentHashMap.newKeySet();
    private HttpsServer server;
    private HttpServer plainServer;
    private String plainBase;
    private String base;
    private String authority;

    @BeforeEach
    void serve() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(SIGNER.toKeyManagerFactory().getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", this::respond);
        server.start();
        plainServer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        plainServer.createContext("/", this::respond);
        plainServer.start();
        plainBase = "http://localhost:" + plainServer.getAddress().getPort();
        base = "https://localhost:" + server.getAddress().getPort();
        authority = file(SIGNER.getCertificatePEM()).toString();
        documents.put(DISCOVERY, Map.of("jwks_uri", base + "/keys?app=1"));
        publish("/keys?app=1", jwk("k1", SIGNER));
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().toString();
        requests.add(path);
        clientPorts.add(exchange.getRemoteAddress().getPort());
        Object document = documents.getOrDefault(path, "");
        byte[] body = JSON.writeValueAsString(document).getBytes(UTF_8);
        if (document instanceof URI target) {
            exchange.getResponseHeaders().set("Location", target.toString());
        }
        exchange.sendResponseHeaders(
                document instanceof URI ? 302 : documents.containsKey(path) ? 200 : 404, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        plainServer.stop(0);
    }

    private static Map<String, Object> jwk(String id, X509Bundle owner) {
        return new RSAKey.Builder((RSAPublicKey) owner.getKeyPair().getPublic())
                .keyID(id)
                .build()
                .toJSONObject();
    }

    private void publish(String path, Object... keys) {
        documents.put(path, Map.of("keys", List.of(keys)));
    }

    private void openByDiscovery() throws Exception {
        open("auth_oauth2.issuer = " + base + "/realm/\nauth_oauth2.https.cacertfile = " + authority, "");
    }

    private String issued(String keyId, X509Bundle signer) throws Exception {
        return token(keyId, signer, claims("iss", base + "/realm"));
    }

    private void assertOutage(String reason) {
        clock.addAndGet(JwksCache.MIN_FETCH_INTERVAL.toMillis());
        assertThatThrownBy(() -> logIn(issued("k1", SIGNER)))
                .cause()
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining(reason);
        assertThat(backend.probe().toCompletableFuture()).isCompletedExceptionally();
    }

    @Test
    void keysAreDiscoveredOnceAndOnlyForTokensThatMayBeValid() throws Exception {
        openByDiscovery();
        refusal("clover");
        refusal("tea.with.clover");
        refusal(token("iss", base + "/realm", "aud", "other"));
        assertThat(requests).isEmpty();

        accepted(issued("k1", SIGNER));
        accepted(issued("k1", SIGNER));
        publish("/keys?app=1", jwk("k2", STRANGER));
        clock.addAndGet(JwksCache.MIN_FETCH_INTERVAL.toMillis());
        accepted(issued("k2", STRANGER));

        assertThat(refusal(issued("k1", SIGNER))).contains("not among the provider's public keys");
        assertThat(requests).containsExactly(DISCOVERY, "/keys?app=1", "/keys?app=1");
        assertThat(clientPorts).as("connections are reused").hasSizeLessThan(3);
    }

    @Test
    void aTokenMustBeFromTheConfiguredIssuer() throws Exception {
        variables.put("LEVERET_OAUTH2_OTHER_ISSUERS", "https://second.invalid");
        openWithKey(
                "auth_oauth2.issuer = " + base + "/realm?appid=1\nauth_oauth2.https.cacertfile = " + authority
                        + "\nmanagement.oauth_provider_url = https://public.invalid/realm",
                "");

        accepted(token("iss", base + "/realm/"));
        accepted(token("iss", "https://second.invalid"));
        accepted(token("iss", "https://public.invalid/realm"));
        assertThat(refusal(token())).contains("no issuer");
        assertThat(refusal(token("k1", STRANGER, claims("iss", "forged")))).contains("signature");
        assertThat(requests).isEmpty();

        assertThat(refusal(token("iss", base + "/realm2"))).contains("issuer is", "OTHER_ISSUERS");
        refusal(token("iss", base + "/realm3"));
        assertThat(requests).containsExactly(DISCOVERY);
    }

    /** UAA, AD FS, and Entra ID, whose access tokens may be of another version than its endpoint. */
    @ParameterizedTest
    @CsvSource({
        "issuer, https://uaa.invalid/oauth/token, https://uaa.invalid/oauth/token",
        "access_token_issuer, http://fs.invalid/adfs/services/trust, http://fs.invalid/adfs/services/trust",
        "issuer, https://login.microsoftonline.com/TENANT/v2.0, https://sts.windows.net/TENANT/",
        "issuer, https://sts.windows.net/TENANT/, https://login.microsoftonline.com/TENANT/v2.0"
    })
    void theIssuerThatDiscoveryNamesIsAccepted(String field, String named, String issuer) throws Exception {
        String tenant = "33333333-dddd-4eee-8fff-444444444444";
        documents.put(DISCOVERY, Map.of("jwks_uri", base + "/keys?app=1", field, named.replace("TENANT", tenant)));
        openByDiscovery();

        accepted(token("iss", issuer.replace("TENANT", tenant)));
        assertThat(requests).containsExactly(DISCOVERY, "/keys?app=1");
        assertThat(refusal(token("iss", "https://sts.windows.net/" + tenant.replace('3', '5') + "/")))
                .contains("issuer is");
    }

    /** The settings of RabbitMQ 3.13's guides, each with the claims that its provider issues. */
    static Stream<Arguments> guides() {
        String admin = "rabbitmq.tag:administrator";
        return Stream.of(
                arguments(
                        "Keycloak",
                        """
                        management.oauth_provider_url = http://localhost:8080/realm
                        auth_oauth2.issuer = BASE/realm
                        auth_oauth2.additional_scopes_key = extra_scope
                        auth_oauth2.https.peer_verification = verify_none
                        """,
                        "",
                        "http://localhost:8080/realm",
                        claims("scope", "email", "extra_scope", admin)),
                arguments(
                        "Auth0",
                        """
                        auth_oauth2.issuer = BASE/realm
                        auth_oauth2.additional_scopes_key = permissions
                        auth_oauth2.https.hostname_verification = wildcard
                        """,
                        "",
                        "BASE/realm/",
                        claims("aud", List.of("rabbitmq", "userinfo"), "permissions", List.of(admin))),
                arguments(
                        "Okta",
                        """
                        management.oauth_metadata_url = BASE/realm/.well-known/oauth-authorization-server
                        auth_oauth2.jwks_url = BASE/keys?app=1
                        auth_oauth2.additional_scopes_key = role
                        auth_oauth2.verify_aud = false
                        """,
                        "{scope_aliases, #{<<\"admin\">> => [<<\"" + admin + "\">>]}}",
                        "BASE/realm",
                        claims("aud", "api://default", "role", "admin")),
                arguments(
                        "UAA",
                        """
                        auth_oauth2.issuer = BASE/realm
                        auth_oauth2.default_key = k1
                        auth_oauth2.verify_aud = false
                        """,
                        "",
                        "BASE/realm/oauth/token",
                        claims("aud", List.of("client"), "scope", List.of(admin))),
                arguments(
                        "Entra ID",
                        """
                        management.oauth_provider_url = BASE/realm
                        auth_oauth2.jwks_url = BASE/keys?app=1
                        auth_oauth2.additional_scopes_key = roles
                        """,
                        "",
                        "https://sts.windows.net/tenant/",
                        claims("nbf", NOW, "roles", List.of(admin))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("guides")
    void rabbitMqsGuideWorks(String provider, String conf, String advanced, String issuer, Map<String, Object> claims)
            throws Exception {
        documents.put(DISCOVERY, Map.of("jwks_uri", base + "/keys?app=1", "issuer", base + "/realm/oauth/token"));
        open(conf.replace("BASE", base) + "auth_oauth2.https.cacertfile = " + authority, advanced);
        claims.put("iss", issuer.replace("BASE", base));

        assertThat(warnings).isEmpty();
        assertThat(accepted(token("k1", SIGNER, claims)).tags()).as(provider).containsExactly("administrator");
    }

    @Test
    void anIssuerIsUndecidedUntilDiscoveryHasSucceeded() throws Exception {
        documents.remove(DISCOVERY);
        openWithKey("auth_oauth2.issuer = " + base + "/realm\nauth_oauth2.https.cacertfile = " + authority, "");
        assertThatThrownBy(() -> logIn(token("iss", "first")))
                .cause()
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContainingAll("HTTP 404", "issuer is 'first'");

        for (String issuer : List.of("first", "renamed")) {
            documents.put(DISCOVERY, Map.of("issuer", issuer));
            clock.addAndGet(JwksCache.MIN_FETCH_INTERVAL.toMillis());
            accepted(token("iss", issuer));
        }

        documents.remove(DISCOVERY);
        clock.addAndGet(JwksCache.MIN_FETCH_INTERVAL.toMillis());
        assertThat(refusal(token("iss", "first"))).contains("issuer is");
        accepted(token("iss", "renamed"));
    }

    @Test
    void discoveryMayHaveAnotherPathAndParameters() throws Exception {
        documents.put("/realm/metadata?appid=a%26b", documents.remove(DISCOVERY));
        open("""
                auth_oauth2.issuer = %s/realm
                auth_oauth2.discovery_endpoint_path = metadata
                auth_oauth2.discovery_endpoint_params.appid = a&b
                auth_oauth2.https.verify = verify_none
                auth_oauth2.https.peer_verification = verify_peer
                """.formatted(base), "");

        accepted(issued("k1", SIGNER));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{key_config, [{jwks_url, <<\"BASE/keys?app=1\">>}]}",
                "{issuer, \"BASE/realm\"}",
                "{default_oauth_provider, x}, {oauth_providers, #{x => [{jwks_uri, \"BASE/keys?app=1\"}]}}"
            })
    void advancedConfigMayUsePlainHttpUnlessThatIsForbidden(String template) throws Exception {
        String advanced = template.replace("BASE", plainBase);
        documents.put(DISCOVERY, Map.of("jwks_uri", plainBase + "/keys?app=1"));
        open("", advanced);

        assertThat(warnings).contains(plainBase, "plain HTTP");
        accepted(token("iss", plainBase + "/realm"));

        variables.put("LEVERET_OAUTH2_ALLOW_HTTP", "false");
        assertThatThrownBy(() -> open("", advanced)).hasMessageContaining("plain HTTP");
    }

    @Test
    void allowingPlainHttpDoesNotLetAProviderSwitchToIt() throws Exception {
        variables.put("LEVERET_OAUTH2_ALLOW_HTTP", "true");
        open("auth_oauth2.jwks_uri = " + plainBase + "/keys?app=1", "");
        assertThat(warnings).contains("plain HTTP");
        accepted(token());
        requests.clear();

        openByDiscovery();
        assertThat(warnings).isEmpty();
        documents.put(DISCOVERY, Map.of("jwks_uri", plainBase + "/keys?app=1"));
        assertOutage("(expected https://)");
        documents.put(DISCOVERY, Map.of("jwks_uri", base + "/moved"));
        documents.put("/moved", URI.create(plainBase + "/keys?app=1"));
        assertOutage("HTTP 302");
        assertThat(requests).doesNotContain("/keys?app=1");
    }

    @Test
    void unusableKeysHarmNoOthersAndStaticOnesStay() throws Exception {
        Map<String, Object> forEncryption = jwk("enc", SIGNER);
        forEncryption.put("use", "enc");
        Object secret = Map.of("kid", "oct", "kty", "oct", "k", "Y2xvdmVy");
        Object broken = Map.of("kid", "ec", "kty", "EC", "crv", "P-256", "x", "AA", "y", "AA");
        publish(
                "/set",
                7,
                Map.of("kid", "new", "kty", "AKP"),
                broken,
                secret,
                forEncryption,
                jwk("k1", STRANGER),
                jwk("k2", STRANGER));
        openWithKey("auth_oauth2.jwks_url = " + base + "/set\nauth_oauth2.https.cacertfile = " + authority, "");

        accepted(token("k2", STRANGER, claims()));
        accepted(token());
        for (String each : List.of("enc", "oct", "ec")) {
            assertThat(refusal(token(each, SIGNER, claims()))).contains("not among");
        }
    }

    @Test
    void aProviderSignsOnlyForItsResourceServers() throws Exception {
        publish("/other", jwk("k1", STRANGER));
        open("""
                auth_oauth2.default_oauth_provider = staff
                auth_oauth2.resource_servers.1.id = partners
                auth_oauth2.resource_servers.1.oauth_provider_id = external
                auth_oauth2.oauth_providers.staff.issuer = %1$s/realm
                auth_oauth2.oauth_providers.staff.https.cacertfile = %2$s
                auth_oauth2.oauth_providers.external.jwks_uri = %1$s/other
                auth_oauth2.oauth_providers.external.https.verify = verify_none
                """.formatted(base, authority), "");

        accepted(issued("k1", SIGNER));
        accepted(token("k1", STRANGER, claims("aud", "partners")));
        assertThat(refusal(issued("k1", STRANGER))).contains("signature");
        assertThat(refusal(token("aud", "partners"))).contains("signature");
    }

    @Test
    void aProviderThatIsNotTrustedIsAnOutage() throws Exception {
        open("auth_oauth2.issuer = " + base + "/realm", "");

        assertOutage("certification path");
    }

    @Test
    void eachUnusableResponseIsAnOutageWithItsReason() throws Exception {
        openByDiscovery();

        documents.put("/keys?app=1", "x".repeat(JwksFetcher.MAX_BODY_BYTES));
        assertOutage("exceeds the limit of 1024 KiB");
        documents.put("/keys?app=1", List.of());
        assertOutage(base + "/keys did not return a JWKS");
        documents.put(DISCOVERY, Map.of("jwks_uri", base.replace("https", "http")));
        assertOutage("(expected https://)");
        documents.put(DISCOVERY, Map.of());
        assertOutage("with a jwks_uri");
        documents.remove(DISCOVERY);
        assertOutage("HTTP 404 from " + base + DISCOVERY);
    }
}

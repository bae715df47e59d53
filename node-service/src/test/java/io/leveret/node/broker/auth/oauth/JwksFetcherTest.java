package io.leveret.node.broker.auth.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.RSAKey;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JwksFetcherTest extends TokenFixture {
    private static final String DISCOVERY = "/realm/.well-known/openid-configuration";

    private final Map<String, Object> documents = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Set<Integer> clientPorts = ConcurrentHashMap.newKeySet();
    private HttpsServer server;
    private String base;
    private String authority;

    @BeforeEach
    void serve() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(SIGNER.toKeyManagerFactory().getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().toString();
            requests.add(path);
            clientPorts.add(exchange.getRemoteAddress().getPort());
            byte[] body =
                    JSON.writeValueAsString(documents.getOrDefault(path, "")).getBytes(UTF_8);
            exchange.sendResponseHeaders(documents.containsKey(path) ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        base = "https://localhost:" + server.getAddress().getPort();
        authority = file(SIGNER.getCertificatePEM()).toString();
        documents.put(DISCOVERY, Map.of("jwks_uri", base + "/keys?app=1"));
        publish("/keys?app=1", jwk("k1", SIGNER));
    }

    @AfterEach
    void stop() {
        server.stop(0);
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
        refusal(token("iss", base + "/other"));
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

package io.leveret.admin.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.ECKey;
import io.leveret.admin.sso.OidcClient;
import io.leveret.admin.sso.PendingLogin;
import io.leveret.admin.sso.ProviderSettings;
import io.leveret.admin.sso.SsoSettings;
import io.leveret.model.settings.OAuthProviderSettings;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;
import tools.jackson.databind.json.JsonMapper;

class OidcClientTest {
    private static final String ADMIN = "https://mq.example:8443";

    private FakeProvider provider = new FakeProvider();

    @AfterEach
    void stop() {
        provider.stop();
    }

    private OidcClient client(String secret) {
        return client(secret, Map.of());
    }

    /** Creates a client, with the nodes' settings for the provider. */
    private OidcClient client(String secret, Map<String, String> values) {
        OAuthProviderSettings nodes = new OAuthProviderSettings("", values);
        ProviderSettings settings = ProviderSettings.of(
                nodes.discoveryUrl(provider.url()), nodes, name -> name.endsWith("ALLOW_HTTP") ? "true" : "");
        return new OidcClient(
                new SsoSettings("ui", secret, List.of(), provider.url(), "", "rabbitmq", settings), Clock.systemUTC());
    }

    /** Logs in with an ID token that has the claim {@code sub} twice. */
    private void logIn(OidcClient client, ECKey key) throws Exception {
        OidcClient.Redirect redirect = begin(client);
        String claims = JsonMapper.shared()
                .writeValueAsString(
                        provider.claims(FakeProvider.fields(redirect.url()).get("nonce")));
        JWSObject idToken = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
                new Payload("{\"sub\":\"1\"," + claims.substring(1)));
        idToken.sign(new ECDSASigner(key));
        provider.tokenResponse = Map.of("token_type", "Bearer", "access_token", "a", "id_token", idToken.serialize());
        assertThat(client.finishLogin(redirect.pending(), "c").accessToken()).isEqualTo("a");
    }

    /** Restarts the provider with HTTPS, and returns the file with its self-signed certificate. */
    private String useHttps(Path directory) throws Exception {
        KeyPair pair = FakeProvider.newKey().toKeyPair();
        X500Name name = new X500Name("CN=provider");
        Instant now = Instant.now();
        X509Certificate certificate = new JcaX509CertificateConverter()
                .getCertificate(new JcaX509v3CertificateBuilder(
                                name,
                                BigInteger.ONE,
                                Date.from(now.minusSeconds(60)),
                                Date.from(now.plusSeconds(3_600)),
                                name,
                                pair.getPublic())
                        .addExtension(
                                Extension.subjectAlternativeName,
                                false,
                                new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")))
                        .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate())));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("provider", pair.getPrivate(), new char[0], new X509Certificate[] {certificate});
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        provider.stop();
        provider = new FakeProvider(tls);
        return Files.write(directory.resolve("ca.der"), certificate.getEncoded())
                .toString();
    }

    private static OidcClient.Redirect begin(OidcClient client) {
        return client.startLogin(new MockHttpServletRequest(), ADMIN + "/mq/callback", true, false);
    }

    @ParameterizedTest
    @CsvSource({
        "https://id.example/tenant/v2.0, '', false, 2",
        "https://id.example/tenant/v2.0, sesame, false, 0",
        "https://sts.windows.net/tenant/, '', true, 2",
        "https://sts.windows.net/tenant/, sesame, true, 0",
        "https://id.example/realms/main, '', true, 0"
    })
    void entraIdGetsTheOriginOfAPublicClientAndAResourceOnlyInVersion1(
            String issuer, String secret, boolean hasResource, int origins) throws Exception {
        provider.metadata.put("issuer", issuer);
        OidcClient client = client(secret);
        OidcClient.Redirect redirect = begin(client);
        Map<String, String> asked = FakeProvider.fields(redirect.url());
        String idToken = FakeProvider.signed(provider.claims(asked.get("nonce")), provider.key);
        provider.tokenResponse = Map.of("token_type", "Bearer", "access_token", "a", "id_token", idToken);

        assertThat(client.finishLogin(redirect.pending(), "c").accessToken()).isEqualTo("a");
        assertThat(client.renew("login", "r", ADMIN)).isPresent();
        assertThat(asked.containsKey("resource")).isEqualTo(hasResource);
        assertThat(provider.origins).hasSize(origins).allMatch(ADMIN::equals);
    }

    @Test
    void theNodesSettingsCompleteTheDiscoveryDocument() throws Exception {
        provider.metadata.remove("end_session_endpoint");
        assertThatThrownBy(() -> logIn(client(""), provider.customKey)).hasMessageContaining("no valid tokens");

        OidcClient client = client(
                "",
                Map.of("jwks_uri", provider.url() + "/custom-keys", "end_session_endpoint", provider.url() + "/bye"));

        logIn(client, provider.customKey);
        logIn(client, provider.key);
        assertThat(client.logoutUrl(null, ADMIN).orElseThrow()).startsWith(provider.url() + "/bye?");
    }

    @Test
    void verifyNoneAppliesOnlyToTheHostThatTheNodesUse(@TempDir Path directory) throws Exception {
        String caFile = useHttps(directory);
        String otherHost = "https://internal.example";

        assertThatThrownBy(() -> begin(client(""))).hasMessageContaining("unavailable");
        logIn(client("", Map.of("issuer", provider.url(), "https.verify", "verify_none")), provider.key);
        assertThatThrownBy(() -> begin(client("", Map.of("issuer", otherHost, "https.verify", "verify_none"))))
                .hasMessageContaining("unavailable");
        assertThatThrownBy(() -> begin(client("", Map.of("https.verify", "verify_none"))))
                .hasMessageContaining("unavailable");
        logIn(client("", Map.of("issuer", otherHost, "https.cacertfile", caFile)), provider.key);
    }

    @Test
    void discoveryOverHttpsDoesNotLeadToKeysOverPlainHttp(@TempDir Path directory) throws Exception {
        String caFile = useHttps(directory);
        provider.metadata.put("jwks_uri", provider.url().replace("https", "http") + "/keys");

        assertThatThrownBy(() -> begin(client("", Map.of("https.cacertfile", caFile))))
                .hasMessageContaining("no valid jwks_uri with HTTPS");
        logIn(client("", Map.of("https.cacertfile", caFile, "jwks_uri", provider.url() + "/keys")), provider.key);
    }

    @Test
    void onlyTwentyLoginsWaitForASlowProvider() throws Exception {
        OidcClient client = client("");
        provider.responding = new CompletableFuture<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        CompletionService<OidcClient.Redirect> logins = new ExecutorCompletionService<>(threads);
        try {
            for (int i = 0; i < 21; i++) {
                logins.submit(() -> begin(client));
            }
            assertThatThrownBy(() -> logins.take().get()).hasMessageContaining("20 logins are waiting");
            assertThatThrownBy(() -> client.finishLogin(new PendingLogin("s", "n", "v", ADMIN, true, false), "c"))
                    .hasMessageContaining("20 logins are waiting");
        } finally {
            provider.responding.complete(true);
            threads.shutdown();
        }
        for (int i = 0; i < 20; i++) {
            logins.take().get();
        }
        assertThat(begin(client).url()).startsWith(provider.url());
    }
}

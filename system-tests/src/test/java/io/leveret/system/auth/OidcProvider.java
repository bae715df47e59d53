package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Certificates;
import io.leveret.system.harness.Processes;
import io.leveret.system.harness.Requirement;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.Awaitility;
import tools.jackson.databind.json.JsonMapper;

/**
 * npm's {@code oidc-provider} on loopback, over HTTPS with a CA of its own. Its access tokens are JWTs for
 * {@link #AUDIENCE}. Each account is both a user and a client for the client credentials grant.
 *
 * <p>The login form has the inputs {@code login} and {@code password} and the button {@code #sign-in}. The logout page
 * has the button {@code #logout}. The code flow requires PKCE. A new account, new redirect URIs or a new key may end the
 * sessions of browsers.
 */
public final class OidcProvider implements AutoCloseable {
    public static final String AUDIENCE = "rabbitmq";
    public static final String PUBLIC_CLIENT = "public-ui";
    public static final String CONFIDENTIAL_CLIENT = "confidential-ui";
    public static final String CLIENT_SECRET = "client-secret-of-the-tests";
    /** The password of every account. */
    public static final String PASSWORD = "password-of-the-tests";

    private static final Path PROGRAM = Path.of("src/test/oidc").toAbsolutePath();
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Path directory;
    private final int port = FreePorts.choose(1).get(0);
    private final HttpClient http;
    private final Process process;

    private OidcProvider(Path directory) throws Exception {
        this.directory = directory;
        new Certificates(directory);
        http = HttpClient.newBuilder().sslContext(trusting(authority())).build();
        process = new ProcessBuilder("node", PROGRAM + "/provider.mjs", String.valueOf(port), directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("provider.log").toFile())
                .start();
    }

    /** Waits until it answers. Its log and certificates stay under {@code target/clusters}. */
    public static OidcProvider start() throws Exception {
        Requirement.needs(
                "oidc-provider (npm ci --ignore-scripts in " + PROGRAM + ")",
                "/usr/bin/test",
                "-e",
                PROGRAM + "/node_modules/oidc-provider");
        Path parent = Files.createDirectories(Path.of("target/clusters").toAbsolutePath());
        OidcProvider provider = new OidcProvider(Files.createTempDirectory(parent, "oidc-"));
        Awaitility.await("the provider answers, see " + provider.directory)
                .failFast(() -> !provider.process.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> provider.keyFetches() == 0);
        return provider;
    }

    private static SSLContext trusting(Path authority) throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    public String issuer() {
        return "https://localhost:" + port;
    }

    /** The PEM file of its CA. */
    public Path authority() {
        return directory.resolve("ca.pem");
    }

    /** The variables with which a node or an admin takes this provider's tokens, apart from the chain of backends. */
    public Map<String, String> variables() {
        return Map.of(
                "LEVERET_OAUTH2_ISSUER",
                issuer(),
                "LEVERET_OAUTH2_RESOURCE_SERVER_ID",
                AUDIENCE,
                "LEVERET_OAUTH2_CA",
                authority().toString());
    }

    /** Adds or changes an account. @param scopes as the token has them, such as {@code rabbitmq.tag:management} */
    public void account(String name, String... scopes) throws IOException, InterruptedException {
        control("account", Map.of("name", name, "claims", Map.of("scope", String.join(" ", scopes))));
    }

    /** Creates the two clients of the code flow. A browser may return to these URIs, after a login or a logout. */
    public void allowRedirects(List<String> uris) throws IOException, InterruptedException {
        control("redirects", Map.of("uris", uris));
    }

    /** Sets the lifetime of further access tokens. It is an hour at first. */
    public void setLifetime(Duration lifetime) throws IOException, InterruptedException {
        control("set", Map.of("lifetime", lifetime.toSeconds()));
    }

    /** While it is down, it answers 503. It still signs for {@link #sign}. */
    public void setDown(boolean isDown) throws IOException, InterruptedException {
        control("set", Map.of("isDown", isDown));
    }

    /** Signs with a new key from now on. @param keepsOld whether the JWKS still has the earlier ones */
    public void rotateKey(boolean keepsOld) throws IOException, InterruptedException {
        control("rotate", Map.of("keepsOld", keepsOld));
    }

    /** How often it has served its JWKS. */
    public int keyFetches() throws IOException, InterruptedException {
        return Integer.parseInt(control("fetches", Map.of()));
    }

    /** An access token of the account, by the client credentials grant. */
    public String token(String account) throws IOException, InterruptedException {
        byte[] credentials = (account + ":" + CLIENT_SECRET).getBytes(StandardCharsets.UTF_8);
        String response = send(HttpRequest.newBuilder(URI.create(issuer() + "/token"))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("grant_type=client_credentials")));
        return JSON.readTree(response).path("access_token").asString();
    }

    /** The claims of a token that is valid for an hour. The caller may change them. */
    public Map<String, Object> claims(String subject, String... scopes) {
        Map<String, Object> claims = new HashMap<>();
        claims.put("iss", issuer());
        claims.put("aud", AUDIENCE);
        claims.put("sub", subject);
        claims.put("exp", Instant.now().getEpochSecond() + 3_600);
        claims.put("scope", String.join(" ", scopes));
        return claims;
    }

    /** A token with exactly these claims, signed with the current key. */
    public String sign(Map<String, ?> claims) throws IOException, InterruptedException {
        return sign(Map.of(), claims);
    }

    /** @param header fields that replace the usual ones, such as {@code kid} */
    public String sign(Map<String, ?> header, Map<String, ?> claims) throws IOException, InterruptedException {
        return control("sign", Map.of("header", header, "claims", claims));
    }

    private String control(String name, Map<String, ?> body) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(issuer() + "/test/" + name))
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))));
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                request.version(HttpClient.Version.HTTP_1_1)
                        .timeout(Duration.ofSeconds(60))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s, see %s", response.body(), directory)
                .isEqualTo(200);
        return response.body();
    }

    @Override
    public void close() {
        Processes.kill(process);
    }
}

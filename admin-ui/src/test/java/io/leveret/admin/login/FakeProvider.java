package io.leveret.admin.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.json.JsonMapper;

/** An identity provider that answers what a test tells it to, also what a real one never would. */
final class FakeProvider {
    final ECKey key = newKey();
    final List<Map<String, String>> tokenRequests = new CopyOnWriteArrayList<>();
    volatile int tokenStatus = 200;
    volatile Map<String, Object> tokenResponse = Map.of();
    volatile boolean isDown;
    /** The discovery document. */
    final Map<String, Object> metadata = new ConcurrentHashMap<>();

    final ECKey customKey = newKey();
    volatile CompletableFuture<Boolean> responding = CompletableFuture.completedFuture(true);
    final List<String> origins = new CopyOnWriteArrayList<>();

    private final HttpServer server;

    FakeProvider() {
        this(null);
    }

    /** Serves HTTPS with this context, or plain HTTP if it is null. */
    FakeProvider(SSLContext tls) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try {
            server = tls == null ? HttpServer.create(address, 0) : HttpsServer.create(address, 0);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        if (server instanceof HttpsServer https) {
            https.setHttpsConfigurator(new HttpsConfigurator(tls));
        }
        metadata.put("issuer", url());
        metadata.put("authorization_endpoint", url() + "/authorize");
        metadata.put("token_endpoint", url() + "/token");
        metadata.put("jwks_uri", url() + "/keys");
        metadata.put("end_session_endpoint", url() + "/logout?tenant=a%20b");
        server.createContext("/.well-known/openid-configuration", exchange -> send(exchange, 200, metadata));
        server.createContext("/custom-keys", exchange -> send(exchange, 200, new JWKSet(customKey).toJSONObject()));
        server.createContext("/keys", exchange -> send(exchange, 200, new JWKSet(key).toJSONObject()));
        server.createContext("/token", exchange -> {
            tokenRequests.add(fields(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
            origins.addAll(exchange.getRequestHeaders().getOrDefault("Origin", List.of()));
            send(exchange, tokenStatus, tokenResponse);
        });
        server.start();
    }

    static ECKey newKey() {
        try {
            return new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    /** The claims of a valid ID token. */
    Map<String, Object> claims(String nonce) {
        long now = Instant.now().getEpochSecond();
        return new HashMap<>(Map.of(
                "iss",
                metadata.get("issuer"),
                "aud",
                "ui",
                "sub",
                "1",
                "iat",
                now - 600,
                "exp",
                now + 3_600,
                "nonce",
                nonce));
    }

    static String signed(Map<String, Object> claims, ECKey with) throws Exception {
        SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), JWTClaimsSet.parse(claims));
        token.sign(new ECDSASigner(with));
        return token.serialize();
    }

    /** Those of a form, or of the query of a URL. */
    static Map<String, String> fields(String text) {
        Map<String, String> fields = new HashMap<>();
        for (String pair : text.substring(text.indexOf('?') + 1).split("&", -1)) {
            String[] parts = pair.split("=", 2);
            fields.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return fields;
    }

    private void send(HttpExchange exchange, int status, Map<String, Object> body) throws IOException {
        responding.join();
        byte[] bytes = JsonMapper.shared().writeValueAsBytes(body);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(isDown ? 503 : status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    void stop() {
        server.stop(0);
    }
}

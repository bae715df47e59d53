package io.leveret.node.broker.auth.oauth;

import com.nimbusds.jose.JWSObject;
import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.node.broker.auth.Account;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A JWT with a valid header and claims. It must not be trusted until {@link #verify} has checked the signature. The
 * claims are validated first, so that an invalid token never triggers a key fetch. Methods throw
 * {@link InvalidTokenException}. Deterministic.
 */
final class Token {
    static final String NOT_A_JWT = "the password is not a signed JWT (opaque and encrypted tokens are not supported)";

    /** Allowed clock skew for a provider whose clock is ahead. As in RabbitMQ, the expiry has no leeway. */
    static final Duration NOT_BEFORE_LEEWAY = Duration.ofSeconds(60);

    private static final long MAX_TIMESTAMP_MILLIS =
            Instant.parse("9999-12-31T00:00:00Z").toEpochMilli();

    private final JWSObject jws;
    private final Map<String, Object> claims;
    private final ResourceServer server;
    private final String keyId;
    private final long expiresAtMillis;

    Token(String text, OAuthSettings settings, long nowMillis) {
        jws = parse(text);
        Map<String, Object> payload = Claims.parse(jws.getPayload().toString());
        if (payload == null) {
            throw new InvalidTokenException("the token's payload is not a JSON object");
        }
        claims = payload;
        server = findResourceServer(claims, settings);
        if (!claims.containsKey("aud")
                && !claims.containsKey("scope")
                && ScopeExtractor.extract(claims, server, note -> {}).isEmpty()) {
            throw new InvalidTokenException("the token has neither an audience nor scopes");
        }
        checkHeader(jws, server);
        if (server.provider().issuer() != null && !(claims.get("iss") instanceof String)) {
            throw new InvalidTokenException(
                    "the token has no issuer (expected " + server.provider().issuer() + ")");
        }
        expiresAtMillis = checkTimes(claims, settings, nowMillis);
        String headerKeyId = jws.getHeader().getKeyID();
        String id = headerKeyId == null ? server.keys().defaultId() : headerKeyId;
        if (id == null) {
            throw new InvalidTokenException("the token has no kid, and auth_oauth2.default_key is not set");
        }
        keyId = id;
    }

    @SuppressWarnings(
            "IllegalCatch") // the parser also throws unchecked exceptions, and any of them may quote the password
    private static JWSObject parse(String text) {
        if (text.endsWith(".")) {
            throw new InvalidTokenException("the token is unsigned");
        }
        try {
            return JWSObject.parse(text);
        } catch (ParseException | RuntimeException e) {
            throw new InvalidTokenException(NOT_A_JWT);
        }
    }

    private static ResourceServer findResourceServer(Map<String, Object> claims, OAuthSettings settings) {
        if (settings.servers().isEmpty()) {
            throw new InvalidTokenException("auth_oauth2.resource_server_id is not set");
        }
        List<String> audiences = Claims.spaceSeparated(claims.get("aud"));
        List<String> matches =
                audiences.stream().filter(settings.servers()::containsKey).toList();
        if (matches.size() > 1) {
            throw new InvalidTokenException(
                    "the token's audience names several resource servers: " + Claims.quote(String.join(" ", matches)));
        }
        ResourceServer server = matches.isEmpty()
                ? settings.fallbackServer()
                : settings.servers().get(matches.get(0));
        if (server == null) {
            throw new InvalidTokenException((audiences.isEmpty()
                            ? "the token has no audience"
                            : "the token is for the audience " + Claims.quote(String.join(" ", audiences)))
                    + " (expected "
                    + String.join(" or ", new TreeSet<>(settings.servers().keySet())) + ")");
        }
        return server;
    }

    private static void checkHeader(JWSObject jws, ResourceServer server) {
        String algorithm = jws.getHeader().getAlgorithm().getName();
        if (!server.keys().algorithms().contains(algorithm)) {
            throw new InvalidTokenException("the token's algorithm is " + Claims.quote(algorithm) + " (expected "
                    + String.join(", ", new TreeSet<>(server.keys().algorithms())) + ")");
        } else if (jws.getHeader().getCriticalParams() != null) {
            throw new InvalidTokenException("the token's header has critical extensions, which are not supported");
        }
    }

    /** Validates the claims {@code nbf} and {@code exp}, and returns the expiry time. */
    private static long checkTimes(Map<String, Object> claims, OAuthSettings settings, long nowMillis) {
        long validFrom = timeClaimMillis(claims, "nbf", 0);
        long expiry = timeClaimMillis(claims, "exp", Account.NEVER);
        if (expiry == Account.NEVER && settings.requiresExpiry()) {
            throw new InvalidTokenException(
                    "the token has no expiry. To accept such tokens, set LEVERET_OAUTH2_REQUIRE_EXPIRY=false");
        } else if (expiry <= nowMillis) {
            throw new InvalidTokenException("the token expired at " + Instant.ofEpochMilli(expiry));
        } else if (validFrom > nowMillis + NOT_BEFORE_LEEWAY.toMillis()) {
            throw new InvalidTokenException("the token is not valid before " + Instant.ofEpochMilli(validFrom));
        }
        return expiry;
    }

    private static long timeClaimMillis(Map<String, Object> claims, String name, long defaultMillis) {
        if (claims.get(name) instanceof Number seconds) {
            return Math.min((long) (seconds.doubleValue() * 1_000), MAX_TIMESTAMP_MILLIS);
        } else if (claims.containsKey(name)) {
            throw new InvalidTokenException("the token's claim " + name + " is not a number");
        }
        return defaultMillis;
    }

    ResourceServer server() {
        return server;
    }

    /** Returns the claim {@code iss}, which {@link IssuerVerifier} checks, or an empty string. */
    String issuer() {
        return claims.get("iss") instanceof String issuer ? issuer : "";
    }

    String keyId() {
        return keyId;
    }

    /** Verifies the signature with the given key, and returns the account. */
    Account verify(SigningKey key, Consumer<String> notes) {
        String algorithm = jws.getHeader().getAlgorithm().getName();
        String keyName = "the key " + Claims.quote(keyId);
        if (!key.supports(algorithm)) {
            throw new InvalidTokenException(
                    "the token's algorithm is " + algorithm + ", but " + keyName + " is not for it");
        } else if (!key.verifySignature(jws)) {
            throw new InvalidTokenException("the token's signature does not match " + keyName);
        }
        notes.accept("the token is for the resource server '" + server.id() + "', and signed with " + keyName + " ("
                + algorithm + ")");
        UserName user = extractUserName(notes);
        ScopeMapper mapper = new ScopeMapper(claims, server, notes);
        return new Account(user, mapper.tags(), expiresAtMillis, mapper.state());
    }

    private UserName extractUserName(Consumer<String> notes) {
        for (String claim : Stream.concat(server.usernameClaims().stream(), Stream.of("sub", "client_id"))
                .toList()) {
            if (claims.get(claim) instanceof String name) {
                if (name.isEmpty() || !ShortString.fits(name)) {
                    throw new InvalidTokenException(
                            "the user name in the token's claim " + claim + " is empty, or longer than 255 bytes");
                }
                notes.accept("the user name is from the claim " + claim);
                return new UserName(name);
            }
        }
        notes.accept("no claim has a user name");
        return new UserName("unknown");
    }
}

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
 * A JWT whose header and claims are acceptable. Nothing of it counts until {@link #verify} has checked the signature. The
 * claims come first, so that a token that is refused anyway causes no request for keys. Methods throw
 * {@link InvalidTokenException}. Pure.
 */
final class Token {
    static final String NOT_A_JWT = "the password is not a signed JWT (opaque and encrypted tokens are not supported)";

    /** For a provider whose clock is ahead. There is none for the expiry, as in RabbitMQ. */
    static final Duration NOT_BEFORE_LEEWAY = Duration.ofSeconds(60);

    private static final long LATEST_MILLIS =
            Instant.parse("9999-12-31T00:00:00Z").toEpochMilli();

    private final JWSObject signed;
    private final Map<String, Object> claims;
    private final ResourceServer server;
    private final String keyId;
    private final long expiresAtMillis;

    Token(String text, OAuthSettings settings, long nowMillis) {
        signed = parse(text);
        Map<String, Object> payload = signed.getPayload().toJSONObject();
        if (payload == null) {
            throw new InvalidTokenException("the token's payload is not a JSON object");
        }
        claims = payload;
        server = audience(claims, settings);
        if (!claims.containsKey("aud")
                && !claims.containsKey("scope")
                && ScopeExtractor.of(claims, server, note -> {}).isEmpty()) {
            throw new InvalidTokenException("the token has neither an audience nor scopes");
        }
        checkHeader(signed, server);
        checkIssuer(claims, server, settings);
        expiresAtMillis = checkTimes(claims, settings, nowMillis);
        String named = signed.getHeader().getKeyID();
        String id = named == null ? server.keys().defaultId() : named;
        if (id == null) {
            throw new InvalidTokenException("the token has no kid, and auth_oauth2.default_key is not set");
        }
        keyId = id;
    }

    @SuppressWarnings("IllegalCatch") // the parser also throws unchecked exceptions, and all may quote the password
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

    private static ResourceServer audience(Map<String, Object> claims, OAuthSettings settings) {
        List<String> audiences = Claims.words(claims.get("aud"));
        List<String> ours =
                audiences.stream().filter(settings.servers()::containsKey).toList();
        if (ours.size() > 1) {
            throw new InvalidTokenException(
                    "the token's audience names several resource servers: " + Claims.quoted(String.join(" ", ours)));
        }
        ResourceServer server =
                ours.isEmpty() ? settings.anyAudience() : settings.servers().get(ours.get(0));
        if (server == null) {
            throw new InvalidTokenException((audiences.isEmpty()
                            ? "the token has no audience"
                            : "the token is for the audience " + Claims.quoted(String.join(" ", audiences)))
                    + " (expected "
                    + String.join(" or ", new TreeSet<>(settings.servers().keySet())) + ")");
        }
        return server;
    }

    private static void checkHeader(JWSObject signed, ResourceServer server) {
        String algorithm = signed.getHeader().getAlgorithm().getName();
        if (!server.keys().algorithms().contains(algorithm)) {
            throw new InvalidTokenException("the token's algorithm is " + Claims.quoted(algorithm) + " (expected "
                    + String.join(", ", new TreeSet<>(server.keys().algorithms())) + ")");
        } else if (signed.getHeader().getCriticalParams() != null) {
            throw new InvalidTokenException("the token's header has critical extensions, which are not supported");
        }
    }

    private static void checkIssuer(Map<String, Object> claims, ResourceServer server, OAuthSettings settings) {
        String expected = server.provider().issuer();
        if (expected == null) {
            return;
        }
        if (!(claims.get("iss") instanceof String issuer)) {
            throw new InvalidTokenException("the token has no issuer (expected " + expected + ")");
        } else if (Stream.concat(Stream.of(expected), settings.otherIssuers().stream())
                .noneMatch(each -> each.equals(issuer) || (each + "/").equals(issuer) || each.equals(issuer + "/"))) {
            throw new InvalidTokenException("the token's issuer is " + Claims.quoted(issuer) + " (expected " + expected
                    + "). If that is another name of the same provider, add it to LEVERET_OAUTH2_OTHER_ISSUERS");
        }
    }

    /** Returns the expiry. */
    private static long checkTimes(Map<String, Object> claims, OAuthSettings settings, long nowMillis) {
        long validFrom = millis(claims, "nbf", 0);
        long expiry = millis(claims, "exp", Account.NEVER);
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

    private static long millis(Map<String, Object> claims, String name, long absent) {
        if (claims.get(name) instanceof Number seconds) {
            return Math.min((long) (seconds.doubleValue() * 1_000), LATEST_MILLIS);
        } else if (claims.containsKey(name)) {
            throw new InvalidTokenException("the token's claim " + name + " is not a number");
        }
        return absent;
    }

    ResourceServer server() {
        return server;
    }

    String keyId() {
        return keyId;
    }

    /** Returns the account, if the key has signed the token. */
    Account verify(SigningKey key, Consumer<String> notes) {
        String algorithm = signed.getHeader().getAlgorithm().getName();
        String named = "the key " + Claims.quoted(keyId);
        if (!key.takes(algorithm)) {
            throw new InvalidTokenException(
                    "the token's algorithm is " + algorithm + ", but " + named + " is not for it");
        } else if (!key.hasSigned(signed)) {
            throw new InvalidTokenException("the token's signature does not match " + named);
        }
        notes.accept("the token is for the resource server '" + server.id() + "', and signed with " + named + " ("
                + algorithm + ")");
        UserName user = user(notes);
        ScopeMapper grants = new ScopeMapper(claims, server, notes);
        return new Account(user, grants.tags(), expiresAtMillis, grants.state());
    }

    private UserName user(Consumer<String> notes) {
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

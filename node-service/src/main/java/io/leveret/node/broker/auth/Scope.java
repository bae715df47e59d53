package io.leveret.node.broker.auth;

import io.leveret.model.PercentEncoding;
import io.leveret.model.VhostName;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A right in the notation of RabbitMQ's OAuth 2 scopes, without their prefix: {@code read:VHOST/NAME[/KEY]}. Each part is
 * percent-encoded, and a star stands for any text. Pure.
 *
 * @param key null if the scope allows no key of a topic exchange
 */
public record Scope(
        Permission permission,
        Glob vhost,
        Glob name,
        @Nullable Glob key) {

    /** Null if the text is no such scope. */
    public static @Nullable Scope parse(String text) {
        for (Permission each : Permission.values()) {
            if (text.startsWith(each.word() + ":")) {
                String[] parts = text.substring(each.word().length() + 1).split("/", -1);
                try {
                    return parts.length < 2 || parts.length > 3
                            ? null
                            : new Scope(
                                    each,
                                    Glob.parse(parts[0]),
                                    Glob.parse(parts[1]),
                                    parts.length == 2 ? null : Glob.parse(parts[2]));
                } catch (IllegalArgumentException invalidEscape) {
                    return null;
                }
            }
        }
        return null;
    }

    public static boolean allow(List<Scope> scopes, AccessCheck question) {
        for (int i = 0; i < scopes.size(); i++) {
            if (scopes.get(i).allows(question)) {
                return true;
            }
        }
        return false;
    }

    /** Any scope opens its vhosts. A name stands for both the queue and the exchange. */
    public boolean allows(AccessCheck question) {
        if (!vhost.matches(question.vhost().value())) {
            return false;
        }
        return question.kind() == AccessCheck.Kind.VHOST
                || (permission == question.permission()
                        && name.matches(question.name())
                        && (question.kind() != AccessCheck.Kind.TOPIC
                                || (key != null && key.matches(question.routingKey()))));
    }

    /** The same for only this vhost. */
    public Scope in(VhostName only) {
        return new Scope(permission, Glob.literal(only.value()), name, key);
    }

    /** The text that {@link #parse} reads. */
    @Override
    public String toString() {
        return permission.word() + ":" + vhost + "/" + name + (key == null ? "" : "/" + key);
    }

    /** @param pieces the literal texts before, between and after the stars */
    public record Glob(List<String> pieces) {
        public static final Glob ANY = new Glob(List.of("", ""));

        public static Glob literal(String text) {
            return new Glob(List.of(text));
        }

        /** @throws IllegalArgumentException for invalid percent-encoding */
        public static Glob parse(String text) {
            return new Glob(Stream.of(text.split("\\*", -1))
                    .map(each -> URLDecoder.decode(each, StandardCharsets.UTF_8))
                    .toList());
        }

        /** As in RabbitMQ, a star ends at the first match of what follows, so {@code *.log} does not match a.log.log. */
        public boolean matches(String text) {
            if (!text.startsWith(pieces.get(0))) {
                return false;
            }
            int from = pieces.get(0).length();
            for (int i = 1; i < pieces.size(); i++) {
                String piece = pieces.get(i);
                if (piece.isEmpty() && i == pieces.size() - 1) {
                    return true;
                }
                int at = from == text.length() ? -1 : text.indexOf(piece, from);
                if (at < 0) {
                    return false;
                }
                from = at + piece.length();
            }
            return from == text.length();
        }

        @Override
        public String toString() {
            return pieces.stream()
                    .map(each -> PercentEncoding.encode(each).replace("*", "%2A"))
                    .collect(Collectors.joining("*"));
        }
    }
}

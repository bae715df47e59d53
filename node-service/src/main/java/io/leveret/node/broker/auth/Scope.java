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
 * A permission in the notation of RabbitMQ's OAuth 2 scopes, without their prefix: {@code read:VHOST/NAME[/KEY]}. Each
 * segment is percent-encoded, and an asterisk is a wildcard. Deterministic.
 *
 * @param key null if the scope allows no routing key on a topic exchange
 */
public record Scope(
        Permission permission,
        Glob vhost,
        Glob name,
        @Nullable Glob key) {

    /** Parses a scope, or returns null if the string is not a valid one. */
    public static @Nullable Scope parse(String text) {
        for (Permission permission : Permission.values()) {
            if (text.startsWith(permission.lowerCaseName() + ":")) {
                String[] segments =
                        text.substring(permission.lowerCaseName().length() + 1).split("/", -1);
                try {
                    return segments.length < 2 || segments.length > 3
                            ? null
                            : new Scope(
                                    permission,
                                    Glob.parse(segments[0]),
                                    Glob.parse(segments[1]),
                                    segments.length == 2 ? null : Glob.parse(segments[2]));
                } catch (IllegalArgumentException e) {
                    return null;
                }
            }
        }
        return null;
    }

    public static boolean anyAllows(List<Scope> scopes, AccessCheck check) {
        for (int i = 0; i < scopes.size(); i++) {
            if (scopes.get(i).allows(check)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether this scope allows the access. Every scope allows connecting to the vhosts that it matches, and
     * its name pattern applies to both queues and exchanges.
     */
    public boolean allows(AccessCheck check) {
        if (!vhost.matches(check.vhost().value())) {
            return false;
        }
        return check.kind() == AccessCheck.Kind.VHOST
                || (permission == check.permission()
                        && name.matches(check.name())
                        && (check.kind() != AccessCheck.Kind.TOPIC
                                || (key != null && key.matches(check.routingKey()))));
    }

    /** Returns a copy that is restricted to the given vhost. */
    public Scope restrictTo(VhostName vhostName) {
        return new Scope(permission, Glob.literal(vhostName.value()), name, key);
    }

    /** Returns the format that {@link #parse} accepts. */
    @Override
    public String toString() {
        return permission.lowerCaseName() + ":" + vhost + "/" + name + (key == null ? "" : "/" + key);
    }

    /** @param literals the literal segments before, between and after the wildcards */
    public record Glob(List<String> literals) {
        public static final Glob ANY = new Glob(List.of("", ""));

        public static Glob literal(String text) {
            return new Glob(List.of(text));
        }

        /** @throws IllegalArgumentException for invalid percent-encoding */
        public static Glob parse(String text) {
            return new Glob(Stream.of(text.split("\\*", -1))
                    .map(part -> URLDecoder.decode(part, StandardCharsets.UTF_8))
                    .toList());
        }

        /** Matches without backtracking, as RabbitMQ does, so {@code *.log} does not match a.log.log. */
        public boolean matches(String text) {
            if (!text.startsWith(literals.get(0))) {
                return false;
            }
            int position = literals.get(0).length();
            for (int i = 1; i < literals.size(); i++) {
                String segment = literals.get(i);
                if (segment.isEmpty() && i == literals.size() - 1) {
                    return true;
                }
                int index = position == text.length() ? -1 : text.indexOf(segment, position);
                if (index < 0) {
                    return false;
                }
                position = index + segment.length();
            }
            return position == text.length();
        }

        @Override
        public String toString() {
            return literals.stream()
                    .map(part -> PercentEncoding.encode(part).replace("*", "%2A"))
                    .collect(Collectors.joining("*"));
        }
    }
}

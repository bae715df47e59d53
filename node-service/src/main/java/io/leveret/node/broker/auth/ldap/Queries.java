package io.leveret.node.broker.auth.ldap;

import io.leveret.model.settings.ErlangTerm;
import io.leveret.node.broker.auth.AccessCheck;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The queries that determine a user's tags and permissions. Immutable. */
public final class Queries {
    private final Query vhost;
    private final Query resource;
    private final Query topic;
    private final boolean accessUsesDirectory;
    private final Map<String, Query> tags;
    private final @Nullable String groupBase;

    /**
     * Parses each setting's Erlang source. {@code groupBase} is the base DN for searches of nested groups.
     *
     * @throws IllegalArgumentException if a query is invalid; the message names the setting and the term
     */
    public Queries(String vhost, String resource, String topic, String tags, @Nullable String groupBase) {
        QueryParser parser = new QueryParser(groupBase);
        this.vhost = parseSetting("vhost_access_query", vhost, parser::parseQuery);
        this.resource = parseSetting("resource_access_query", resource, parser::parseQuery);
        this.topic = parseSetting("topic_access_query", topic, parser::parseQuery);
        this.accessUsesDirectory = parser.usesDirectory();
        this.tags = parseSetting("tag_queries", tags, parser::parseTags);
        this.groupBase = parser.usesGroupBase() ? groupBase : null;
    }

    private static <T> T parseSetting(String key, String source, Function<ErlangTerm, T> parser) {
        try {
            return parser.apply(ErlangTerm.parse(source));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("auth_ldap." + key + ": " + e.getMessage(), e);
        }
    }

    Query queryFor(AccessCheck check) {
        return switch (check.kind()) {
            case VHOST -> vhost;
            case TOPIC -> topic;
            default -> resource;
        };
    }

    /** Returns whether an access check after the login may need the server. */
    boolean accessUsesDirectory() {
        return accessUsesDirectory;
    }

    /** Returns the base DN of groups, or null if no query searches nested groups. */
    @Nullable
    String groupBase() {
        return groupBase;
    }

    Map<String, Query> tags() {
        return tags;
    }
}

package io.leveret.node.broker.auth;

import io.leveret.model.ExchangeName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.node.broker.definitions.Definitions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of internal users. {@link PermissionChecker} knows which of them an operation takes. Any thread. A pattern may match anywhere in the name; an empty pattern allows only the
 * empty name. Answers are remembered with the permission record, which is replaced when it changes.
 */
public final class Permissions {
    private static final String CONNECTION_LIMIT_KEY = "max-connections";
    private static final String CHANNEL_LIMIT_KEY = "max-channels";
    /** The number of permission records in the cache. When it is reached, the cache is cleared. */
    private static final int MAX_CACHED_PERMISSIONS = 10_000;
    /** The number of names in the cache, for all users together. When it is reached, the cache is cleared. */
    private static final int MAX_CACHED_DECISIONS = 50_000;

    private final Definitions definitions;
    private final Map<PermissionDefinition, CompiledPermission> permissionCache = new ConcurrentHashMap<>();
    private final Map<TopicPermissionDefinition, CompiledTopicPermission> topicPermissionCache =
            new ConcurrentHashMap<>();
    private final AtomicInteger decisionCount = new AtomicInteger();

    public Permissions(Definitions definitions) {
        this.definitions = definitions;
        definitions.addListener((delta, image) -> {
            if (delta.isReload() || !delta.access().isEmpty()) {
                clearCaches();
            }
        });
    }

    private void clearCaches() {
        permissionCache.clear();
        topicPermissionCache.clear();
        decisionCount.set(0);
    }

    /** The number of answers in the cache. */
    int cachedDecisionCount() {
        return permissionCache.values().stream()
                .mapToInt(permission -> permission.decisions.size())
                .sum();
    }

    Definitions definitions() {
        return definitions;
    }

    /** What an internal user may do, now and after each change. */
    Authorizer authorizerFor(UserName user) {
        return check -> switch (check.kind()) {
            case VHOST -> hasVhostAccess(user, check.vhost());
            case QUEUE, EXCHANGE -> allows(user, check.vhost(), check.permission(), check.name());
            case TOPIC ->
                allowsTopic(
                        user, check.permission(), new ExchangeName(check.vhost(), check.name()), check.routingKey());
        };
    }

    /** Whether the user has any permission record for the vhost. */
    public boolean hasVhostAccess(UserName user, VhostName vhost) {
        return definitions.image().permission(user, vhost) != null;
    }

    /** The number of connections that a user may have at a time; negative: no limit. */
    public long maxConnections(UserName user) {
        return limit(definitions.image().userLimits(user), CONNECTION_LIMIT_KEY);
    }

    /** The number of channels that a user may have at a time, over all connections; negative: no limit. */
    public long maxChannels(UserName user) {
        return limit(definitions.image().userLimits(user), CHANNEL_LIMIT_KEY);
    }

    /** The number of connections that a vhost may have at a time; negative: no limit. */
    public long maxConnections(VhostName vhost) {
        ParameterDefinition limits = definitions.image().parameter(vhost, "vhost-limits", "limits");
        return limits != null && limits.value() instanceof Map<?, ?> map ? limit(map, CONNECTION_LIMIT_KEY) : -1;
    }

    private static long limit(Map<?, ?> limits, String name) {
        return limits.get(name) instanceof Number number ? number.longValue() : -1;
    }

    /**
     * Whether the user's topic permission, if there is one for that exchange, allows this key: WRITE for publishing,
     * READ for binding.
     */
    boolean allowsTopic(UserName user, Permission permission, ExchangeName exchange, String routingKey) {
        TopicPermissionDefinition topic = definitions.image().topicPermission(user, exchange.vhost(), exchange.value());
        if (topic == null || permission == Permission.CONFIGURE) {
            return true;
        }
        CompiledTopicPermission compiled = topicPermissionCache.get(topic);
        if (compiled == null) {
            if (topicPermissionCache.size() >= MAX_CACHED_PERMISSIONS) {
                topicPermissionCache.clear();
            }
            compiled = topicPermissionCache.computeIfAbsent(topic, CompiledTopicPermission::new);
        }
        return matches(permission == Permission.WRITE ? compiled.write() : compiled.read(), routingKey);
    }

    private boolean allows(UserName user, VhostName vhost, Permission permission, String name) {
        PermissionDefinition definition = definitions.image().permission(user, vhost);
        if (definition == null) {
            return false;
        }
        CompiledPermission compiled = permissionCache.get(definition);
        if (compiled == null) {
            if (permissionCache.size() >= MAX_CACHED_PERMISSIONS) {
                permissionCache.clear();
            }
            compiled = permissionCache.computeIfAbsent(definition, CompiledPermission::new);
        }
        return compiled.allows(permission, name);
    }

    private static @Nullable BoundedPattern compile(String pattern) {
        try {
            return pattern.isEmpty() ? null : BoundedPattern.compile(pattern);
        } catch (IllegalArgumentException e) {
            // Validation keeps such a pattern out; if one got in, it allows nothing.
            return null;
        }
    }

    private static boolean matches(@Nullable BoundedPattern pattern, String name) {
        return pattern == null ? name.isEmpty() : pattern.isIn(name);
    }

    /** A permission record with compiled patterns and a cache. */
    private final class CompiledPermission {
        private final @Nullable BoundedPattern[] patterns;
        private final Map<DecisionKey, Boolean> decisions = new ConcurrentHashMap<>();

        CompiledPermission(PermissionDefinition definition) {
            patterns = new BoundedPattern[] {
                compile(definition.configure()), compile(definition.write()), compile(definition.read())
            };
        }

        boolean allows(Permission permission, String name) {
            DecisionKey key = new DecisionKey(permission, name);
            Boolean decision = decisions.get(key);
            if (decision == null) {
                decision = matches(patterns[permission.ordinal()], name);
                decisions.put(key, decision);
                if (decisionCount.incrementAndGet() > MAX_CACHED_DECISIONS) {
                    clearCaches();
                }
            }
            return decision;
        }
    }

    /** A topic permission with compiled patterns. It has no cache, because there may be any number of routing keys. */
    private record CompiledTopicPermission(
            @Nullable BoundedPattern write, @Nullable BoundedPattern read) {
        CompiledTopicPermission(TopicPermissionDefinition topic) {
            this(expandAndCompile(topic, topic.write()), expandAndCompile(topic, topic.read()));
        }

        private static @Nullable BoundedPattern expandAndCompile(TopicPermissionDefinition topic, String pattern) {
            return compile(TopicPattern.expand(pattern, topic.user(), topic.vhost()));
        }
    }

    /** The key of the cache. */
    private record DecisionKey(Permission permission, String name) {}
}

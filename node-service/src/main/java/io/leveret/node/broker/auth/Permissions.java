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
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the permissions of internal users; {@link PermissionChecker} determines which ones an operation requires. A
 * pattern may match anywhere in the name, and an empty pattern allows only the empty name. Decisions are cached per
 * permission record, which is replaced when it changes. Thread-safe.
 */
public final class Permissions {
    private static final String CONNECTION_LIMIT_KEY = "max-connections";
    private static final String CHANNEL_LIMIT_KEY = "max-channels";
    /** Maximum number of cached permission records. The cache is cleared when it is full. */
    private static final int MAX_CACHED_PERMISSIONS = 10_000;
    /** Maximum number of cached decisions, across all users. The cache is cleared when it is full. */
    private static final int MAX_CACHED_DECISIONS = 50_000;

    private final Definitions definitions;
    private final UnaryOperator<String> mqttEscaper;
    private final Map<PermissionDefinition, CompiledPermission> cache = new ConcurrentHashMap<>();
    private final Map<TopicPermissionDefinition, CompiledTopic> topicCache = new ConcurrentHashMap<>();
    private final AtomicInteger decisionCount = new AtomicInteger();

    public Permissions(Definitions definitions) {
        this(definitions, UnaryOperator.identity());
    }

    /** @param mqttEscaper converts a level of an MQTT topic to the form that it has in a routing key */
    public Permissions(Definitions definitions, UnaryOperator<String> mqttEscaper) {
        this.mqttEscaper = mqttEscaper;
        this.definitions = definitions;
        definitions.addListener((delta, image) -> {
            if (delta.isReload() || !delta.access().isEmpty()) {
                clearCaches();
            }
        });
    }

    private void clearCaches() {
        cache.clear();
        topicCache.clear();
        decisionCount.set(0);
    }

    int cachedDecisionCount() {
        return cache.values().stream()
                .mapToInt(permission -> permission.decisions.size())
                .sum();
    }

    Definitions definitions() {
        return definitions;
    }

    /** Returns an authorizer for an internal user, which always reflects the current permissions. */
    Authorizer authorizerFor(UserName user) {
        return new InternalAuthorizer(user);
    }

    private final class InternalAuthorizer implements Authorizer {
        private final UserName user;
        /** Patterns with a client id are cached per connection, because any number of devices may share a user. */
        private volatile @Nullable ClientTopic clientTopic;

        InternalAuthorizer(UserName user) {
            this.user = user;
        }

        @Override
        public Boolean checkLocally(AccessCheck check) {
            return switch (check.kind()) {
                case VHOST -> hasVhostAccess(user, check.vhost());
                case QUEUE, EXCHANGE -> allows(user, check.vhost(), check.permission(), check.name());
                case TOPIC -> allowsKey(check);
            };
        }

        private boolean allowsKey(AccessCheck check) {
            TopicPermissionDefinition topic = check.clientId().isEmpty()
                    ? null
                    : definitions.image().topicPermission(user, check.vhost(), check.name());
            if (topic == null
                    || !(TopicPattern.dependsOnClient(topic.write(), user, check.vhost(), mqttEscaper)
                            || TopicPattern.dependsOnClient(topic.read(), user, check.vhost(), mqttEscaper))) {
                return allowsTopic(
                        user, check.permission(), new ExchangeName(check.vhost(), check.name()), check.routingKey());
            }
            ClientTopic cached = clientTopic;
            if (cached == null || !cached.topic.equals(topic) || !cached.clientId.equals(check.clientId())) {
                cached = new ClientTopic(
                        topic, check.clientId(), new CompiledTopic(topic, check.clientId(), mqttEscaper));
                clientTopic = cached;
            }
            return cached.compiled.allows(check.permission(), check.routingKey());
        }
    }

    private record ClientTopic(TopicPermissionDefinition topic, String clientId, CompiledTopic compiled) {}

    /** Returns whether any permissions are defined for the user in the vhost. */
    public boolean hasVhostAccess(UserName user, VhostName vhost) {
        return definitions.image().permission(user, vhost) != null;
    }

    /** Returns the user's limit on concurrent connections, or a negative number if there is none. */
    public long maxConnections(UserName user) {
        return limit(definitions.image().userLimits(user), CONNECTION_LIMIT_KEY);
    }

    /** Returns the user's limit on channels across all connections, or a negative number if there is none. */
    public long maxChannels(UserName user) {
        return limit(definitions.image().userLimits(user), CHANNEL_LIMIT_KEY);
    }

    /** Returns the vhost's limit on concurrent connections, or a negative number if there is none. */
    public long maxConnections(VhostName vhost) {
        ParameterDefinition limits = definitions.image().parameter(vhost, "vhost-limits", "limits");
        return limits != null && limits.value() instanceof Map<?, ?> map ? limit(map, CONNECTION_LIMIT_KEY) : -1;
    }

    private static long limit(Map<?, ?> limits, String name) {
        return limits.get(name) instanceof Number number ? number.longValue() : -1;
    }

    /** Returns whether the user's topic permission, if any, allows this key: WRITE to publish, READ to bind. */
    boolean allowsTopic(UserName user, Permission permission, ExchangeName exchange, String routingKey) {
        TopicPermissionDefinition topic = definitions.image().topicPermission(user, exchange.vhost(), exchange.value());
        if (topic == null || permission == Permission.CONFIGURE) {
            return true;
        }
        CompiledTopic compiled = topicCache.get(topic);
        if (compiled == null) {
            if (topicCache.size() >= MAX_CACHED_PERMISSIONS) {
                topicCache.clear();
            }
            compiled = topicCache.computeIfAbsent(topic, key -> new CompiledTopic(key, "", UnaryOperator.identity()));
        }
        return compiled.allows(permission, routingKey);
    }

    private boolean allows(UserName user, VhostName vhost, Permission permission, String name) {
        PermissionDefinition definition = definitions.image().permission(user, vhost);
        if (definition == null) {
            return false;
        }
        CompiledPermission compiled = cache.get(definition);
        if (compiled == null) {
            if (cache.size() >= MAX_CACHED_PERMISSIONS) {
                cache.clear();
            }
            compiled = cache.computeIfAbsent(definition, CompiledPermission::new);
        }
        return compiled.allows(permission, name);
    }

    /** Returns a test for the names that one pattern of a permission allows. */
    public static Predicate<String> matcher(String pattern) {
        BoundedPattern compiled = compile(pattern);
        return name -> matches(compiled, name);
    }

    private static @Nullable BoundedPattern compile(String pattern) {
        try {
            return pattern.isEmpty() ? null : BoundedPattern.compile(pattern);
        } catch (IllegalArgumentException e) {
            // Validation should have rejected this pattern. Treat it as an empty one.
            return null;
        }
    }

    private static boolean matches(@Nullable BoundedPattern pattern, String name) {
        return pattern == null ? name.isEmpty() : pattern.isIn(name);
    }

    /** A permission record with compiled patterns and a cache of decisions. */
    private final class CompiledPermission {
        private final @Nullable BoundedPattern[] patterns;
        /** The usual case needs no cache, which would have entries for each client's queue. */
        private final boolean allowsAll;

        private final Map<DecisionKey, Boolean> decisions = new ConcurrentHashMap<>();

        CompiledPermission(PermissionDefinition definition) {
            patterns = new BoundedPattern[] {
                compile(definition.configure()), compile(definition.write()), compile(definition.read())
            };
            allowsAll = Stream.of(definition.configure(), definition.write(), definition.read())
                    .allMatch(".*"::equals);
        }

        boolean allows(Permission permission, String name) {
            if (allowsAll) {
                return true;
            }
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
    private record CompiledTopic(
            @Nullable BoundedPattern write, @Nullable BoundedPattern read) {
        CompiledTopic(TopicPermissionDefinition topic, String clientId, UnaryOperator<String> keyEscaper) {
            this(
                    compile(TopicPattern.expand(topic.write(), topic.user(), topic.vhost(), clientId, keyEscaper)),
                    compile(TopicPattern.expand(topic.read(), topic.user(), topic.vhost(), clientId, keyEscaper)));
        }

        boolean allows(Permission permission, String key) {
            return matches(permission == Permission.WRITE ? write : read, key);
        }
    }

    private record DecisionKey(Permission permission, String name) {}
}

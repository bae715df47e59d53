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
    private static final String CONNECTIONS = "max-connections";
    private static final String CHANNELS = "max-channels";
    /** The number of permission records in the cache. When it is reached, the cache is cleared. */
    private static final int RULES_MAX = 10_000;
    /** The number of names in the cache, for all users together. When it is reached, the cache is cleared. */
    private static final int ANSWERS_MAX = 50_000;

    private final Definitions definitions;
    private final Map<PermissionDefinition, CompiledPermission> rules = new ConcurrentHashMap<>();
    private final Map<TopicPermissionDefinition, CompiledTopicPermission> topicRules = new ConcurrentHashMap<>();
    private final AtomicInteger answerCount = new AtomicInteger();

    public Permissions(Definitions definitions) {
        this.definitions = definitions;
        definitions.addListener((delta, image) -> {
            if (delta.isReload() || !delta.access().isEmpty()) {
                forget();
            }
        });
    }

    private void forget() {
        rules.clear();
        topicRules.clear();
        answerCount.set(0);
    }

    /** The number of answers in the cache. */
    int remembered() {
        return rules.values().stream().mapToInt(each -> each.answers.size()).sum();
    }

    Definitions definitions() {
        return definitions;
    }

    /** What an internal user may do, now and after each change. */
    Authorizer rights(UserName user) {
        return question -> switch (question.kind()) {
            case VHOST -> mayEnter(user, question.vhost());
            case QUEUE, EXCHANGE -> allows(user, question.vhost(), question.permission(), question.name());
            case TOPIC ->
                allowsTopic(
                        user,
                        question.permission(),
                        new ExchangeName(question.vhost(), question.name()),
                        question.routingKey());
        };
    }

    /** Whether the user has any permission record for the vhost. */
    public boolean mayEnter(UserName user, VhostName vhost) {
        return definitions.image().permission(user, vhost) != null;
    }

    /** The number of connections that a user may have at a time; negative: no limit. */
    public long connectionsMax(UserName user) {
        return limit(definitions.image().userLimits(user), CONNECTIONS);
    }

    /** The number of channels that a user may have at a time, over all connections; negative: no limit. */
    public long channelsMax(UserName user) {
        return limit(definitions.image().userLimits(user), CHANNELS);
    }

    /** The number of connections that a vhost may have at a time; negative: no limit. */
    public long connectionsMax(VhostName vhost) {
        ParameterDefinition limits = definitions.image().parameter(vhost, "vhost-limits", "limits");
        return limits != null && limits.value() instanceof Map<?, ?> map ? limit(map, CONNECTIONS) : -1;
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
        CompiledTopicPermission known = topicRules.get(topic);
        if (known == null) {
            if (topicRules.size() >= RULES_MAX) {
                topicRules.clear();
            }
            known = topicRules.computeIfAbsent(topic, CompiledTopicPermission::new);
        }
        return matches(permission == Permission.WRITE ? known.write() : known.read(), routingKey);
    }

    private boolean allows(UserName user, VhostName vhost, Permission permission, String name) {
        PermissionDefinition definition = definitions.image().permission(user, vhost);
        if (definition == null) {
            return false;
        }
        CompiledPermission known = rules.get(definition);
        if (known == null) {
            if (rules.size() >= RULES_MAX) {
                rules.clear();
            }
            known = rules.computeIfAbsent(definition, CompiledPermission::new);
        }
        return known.allow(permission, name);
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
        private final Map<DecisionKey, Boolean> answers = new ConcurrentHashMap<>();

        CompiledPermission(PermissionDefinition definition) {
            patterns = new BoundedPattern[] {
                compile(definition.configure()), compile(definition.write()), compile(definition.read())
            };
        }

        boolean allow(Permission permission, String name) {
            DecisionKey asked = new DecisionKey(permission, name);
            Boolean answer = answers.get(asked);
            if (answer == null) {
                answer = matches(patterns[permission.ordinal()], name);
                answers.put(asked, answer);
                if (answerCount.incrementAndGet() > ANSWERS_MAX) {
                    forget();
                }
            }
            return answer;
        }
    }

    /** A topic permission with compiled patterns. It has no cache, because there may be any number of routing keys. */
    private record CompiledTopicPermission(
            @Nullable BoundedPattern write, @Nullable BoundedPattern read) {
        CompiledTopicPermission(TopicPermissionDefinition topic) {
            this(compiled(topic, topic.write()), compiled(topic, topic.read()));
        }

        private static @Nullable BoundedPattern compiled(TopicPermissionDefinition topic, String pattern) {
            return compile(TopicPattern.expand(pattern, topic.user(), topic.vhost()));
        }
    }

    /** The key of the cache. */
    private record DecisionKey(Permission permission, String name) {}
}

package io.leveret.node.control.effects;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.control.Behaviour;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.Severity;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the effects on logins, tags, permissions and limits. Deterministic. Not thread-safe. */
final class AccessEffects {
    private static final String CONNECTION = "connection";

    /** A file may narrow the permissions of thousands of users in a vhost with thousands of queues. */
    private static final int MAX_COUNTED_LOSSES = 100;

    private final DefinitionsImage before;
    private final DefinitionsImage after;
    private final LiveFacts facts;

    AccessEffects(DefinitionsImage before, DefinitionsImage after, LiveFacts facts) {
        this.before = before;
        this.after = after;
        this.facts = facts;
    }

    /** Adds the effects on existing users that concern no single vhost. */
    void compareUsers(EffectList effects) {
        before.users().forEach((name, old) -> {
            UserDefinition user = after.user(name);
            if (user == null) {
                Wording wording = Wording.of("will be deleted, and can no longer log in");
                effects.group(Effect.ofDeletion(
                                Behaviour.LOGIN_LOST, SettingsChange.USER, wording.counting(CONNECTION)))
                        .add(name.value(), facts.countConnections(name, null));
                return;
            }
            comparePasswords(effects, old, user);
            addTags(effects, Behaviour.TAGS_LOST, "will lose", old, user);
            addTags(effects, Behaviour.TAGS_GAINED, "will gain", user, old);
            compareLimits(effects, SettingsChange.USER, name.value(), before.userLimits(name), after.userLimits(name));
        });
    }

    private void comparePasswords(EffectList effects, UserDefinition old, UserDefinition user) {
        if (old.passwordHash().isEmpty()
                || (old.passwordHash().equals(user.passwordHash())
                        && old.hashingAlgorithm().equals(user.hashingAlgorithm()))) {
            return;
        }
        if (user.passwordHash().isEmpty()) {
            addUser(
                    effects,
                    Behaviour.LOGIN_LOST,
                    "will have no password, and can no longer log in with one",
                    user.name(),
                    null);
        } else {
            addUser(
                    effects,
                    Behaviour.PASSWORD_CHANGED,
                    "will get another password hash, so the old password may stop working",
                    user.name(),
                    null);
        }
    }

    private void addUser(
            EffectList effects, Behaviour behaviour, String predicate, UserName user, @Nullable VhostName vhost) {
        boolean isOutage = behaviour.severity() == Severity.OUTAGE;
        effects.group(Effect.of(
                        behaviour, SettingsChange.USER, Wording.of(predicate).counting(CONNECTION)))
                .add(user.value(), isOutage ? facts.countConnections(user, vhost) : Long.valueOf(0));
    }

    private static void addTags(
            EffectList effects, Behaviour behaviour, String verb, UserDefinition with, UserDefinition without) {
        List<String> tags = with.tags().stream()
                .filter(tag -> !without.tags().contains(tag))
                .distinct()
                .sorted()
                .map(Wording::quote)
                .toList();
        if (!tags.isEmpty()) {
            Wording wording = Wording.of(verb + (tags.size() == 1 ? " the tag " : " the tags ") + Wording.list(tags));
            effects.add(
                    Effect.of(behaviour, SettingsChange.USER, wording),
                    with.name().value());
        }
    }

    private static void compareLimits(EffectList effects, String kind, String name, Map<?, ?> old, Map<?, ?> next) {
        Set<String> keys = new TreeSet<>();
        Stream.of(old, next).forEach(limits -> limits.keySet().forEach(key -> keys.add(String.valueOf(key))));
        for (String key : keys) {
            long limit = limit(next.get(key));
            if (limit != limit(old.get(key))) {
                Wording wording = Wording.of(
                        limit == Long.MAX_VALUE
                                ? "will no longer be limited by " + key
                                : "will be limited to " + key + " = " + limit);
                Behaviour behaviour = limit < limit(old.get(key)) ? Behaviour.LIMIT_LOWERED : Behaviour.LIMIT_RAISED;
                effects.add(Effect.of(behaviour, kind, wording), name);
            }
        }
    }

    private static long limit(@Nullable Object value) {
        return value instanceof Number number && number.longValue() >= 0 ? number.longValue() : Long.MAX_VALUE;
    }

    /** Adds the effects within a vhost that exists in both states. */
    void compareVhost(EffectList effects, VhostName vhost) {
        compareLimits(effects, SettingsChange.VHOST, vhost.value(), limitsOf(before, vhost), limitsOf(after, vhost));
        QueueType type = QueueType.of(after.vhostSettings(vhost).defaultQueueType());
        if (type != QueueType.of(before.vhostSettings(vhost).defaultQueueType())) {
            Wording wording = Wording.of("will create " + type.keyword() + " queues for declarations without a type");
            effects.add(Effect.of(Behaviour.DEFAULT_QUEUE_TYPE_CHANGED, SettingsChange.VHOST, wording), vhost.value());
        }
        for (PermissionDefinition old : before.permissions(vhost)) {
            PermissionDefinition next = after.permission(old.user(), vhost);
            if (next == null && after.user(old.user()) != null) {
                addUser(effects, Behaviour.PERMISSION_LOST, "will lose access to the vhost", old.user(), vhost);
            } else if (next != null && !next.equals(old)) {
                comparePermissions(effects, old, next);
            }
        }
        for (PermissionDefinition next : after.permissions(vhost)) {
            if (before.user(next.user()) != null && before.permission(next.user(), vhost) == null) {
                addUser(effects, Behaviour.PERMISSION_CHANGED, "will gain access to the vhost", next.user(), vhost);
            }
        }
        compareTopics(effects, vhost);
    }

    private static Map<?, ?> limitsOf(DefinitionsImage image, VhostName vhost) {
        ParameterDefinition limits = image.parameter(vhost, ParameterDefinition.VHOST_LIMITS, "limits");
        return limits != null && limits.value() instanceof Map<?, ?> map ? map : Map.of();
    }

    private void comparePermissions(EffectList effects, PermissionDefinition old, PermissionDefinition next) {
        VhostName vhost = old.vhost();
        List<String> losses = Stream.of(
                        describeLoss(vhost, "configure", old.configure(), next.configure()),
                        describeLoss(vhost, "write to", old.write(), next.write()),
                        describeLoss(vhost, "read from", old.read(), next.read()))
                .filter(loss -> !loss.isEmpty())
                .toList();
        if (losses.isEmpty()) {
            addUser(
                    effects,
                    Behaviour.PERMISSION_CHANGED,
                    "will get other permissions, and lose none on an existing queue or exchange",
                    old.user(),
                    vhost);
        } else {
            addUser(
                    effects,
                    Behaviour.PERMISSION_LOST,
                    "can no longer " + String.join(", or ", losses),
                    old.user(),
                    vhost);
        }
    }

    /** Describes the existing queues and exchanges that only the old pattern allows. Empty if there are none. */
    private String describeLoss(VhostName vhost, String action, String oldPattern, String newPattern) {
        if (oldPattern.equals(newPattern)) {
            return "";
        }
        List<String> names = Stream.concat(
                        after.queues(vhost).keySet().stream(), after.exchanges(vhost).keySet().stream())
                .map(AccessCheck::resourceName)
                .filter(Permissions.matcher(oldPattern)
                        .and(Permissions.matcher(newPattern).negate()))
                .limit(MAX_COUNTED_LOSSES + 1)
                .toList();
        if (names.isEmpty()) {
            return "";
        }
        String conjunction = names.size() > MAX_COUNTED_LOSSES ? " and at least " : " and ";
        return action + " " + Wording.quote(names.get(0))
                + (names.size() == 1 ? "" : conjunction + Wording.count(names.size() - 1L, "other"));
    }

    private void compareTopics(EffectList effects, VhostName vhost) {
        for (TopicPermissionDefinition old : before.topicPermissions(vhost)) {
            if (after.permission(old.user(), vhost) != null
                    && after.topicPermission(old.user(), vhost, old.exchange()) == null) {
                addUser(
                        effects,
                        Behaviour.TOPICS_UNRESTRICTED,
                        "may use every routing key of exchange " + Wording.quote(old.exchange()),
                        old.user(),
                        vhost);
            }
        }
        for (TopicPermissionDefinition next : after.topicPermissions(vhost)) {
            TopicPermissionDefinition old = before.topicPermission(next.user(), vhost, next.exchange());
            if (before.permission(next.user(), vhost) == null || next.equals(old)) {
                continue;
            }
            // Routing keys are unknown, so any other pattern may exclude one that is in use.
            boolean mayRestrict = mayRestrict(old == null ? ".*" : old.write(), next.write())
                    || mayRestrict(old == null ? ".*" : old.read(), next.read());
            addUser(
                    effects,
                    mayRestrict ? Behaviour.PERMISSION_LOST : Behaviour.PERMISSION_CHANGED,
                    (mayRestrict ? "may lose" : "will lose no") + " routing keys of exchange "
                            + Wording.quote(next.exchange()) + " to another topic permission",
                    next.user(),
                    vhost);
        }
    }

    private static boolean mayRestrict(String oldPattern, String newPattern) {
        return !oldPattern.isEmpty() && !oldPattern.equals(newPattern) && !newPattern.equals(".*");
    }
}

package io.leveret.node.broker.event;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Creates the events for users, permissions and user limits. They never contain passwords or password hashes. */
final class AccessEvents {
    private final EventCollector events;
    private final DefinitionsImage before;
    private final DefinitionsImage after;

    AccessEvents(EventCollector events, DefinitionsImage before, DefinitionsImage after) {
        this.events = events;
        this.before = before;
        this.after = after;
    }

    void addUserEvents(Set<UserName> changedUsers) {
        if (changedUsers.isEmpty()) {
            return;
        }
        changedUsers.forEach(user -> addEventsForUser(user, before.user(user), after.user(user)));
        Set<VhostName> vhosts = new TreeSet<>(before.vhosts().keySet());
        vhosts.addAll(after.vhosts().keySet());
        for (VhostName vhost : vhosts) {
            // No events are emitted for the permissions of a deleted user.
            Predicate<UserName> isAffected = user -> changedUsers.contains(user) && after.user(user) != null;
            EventCollector.compare(
                    filter(before.permissions(vhost), permission -> isAffected.test(permission.user())),
                    filter(after.permissions(vhost), permission -> isAffected.test(permission.user())),
                    PermissionDefinition::user,
                    (previous, permission) -> events.add("permission.created", fields(permission)),
                    permission -> events.add("permission.deleted", keyFields(permission.user(), vhost)));
            EventCollector.compare(
                    filter(before.topicPermissions(vhost), permission -> isAffected.test(permission.user())),
                    filter(after.topicPermissions(vhost), permission -> isAffected.test(permission.user())),
                    permission -> List.of(permission.user(), permission.exchange()),
                    (previous, permission) -> events.add("topic.permission.created", fields(permission)),
                    permission -> {
                        Map<String, Object> fields = new HashMap<>(keyFields(permission.user(), vhost));
                        fields.put("exchange", permission.exchange());
                        events.add("topic.permission.deleted", fields);
                    });
        }
    }

    private static <T> List<T> filter(Collection<T> elements, Predicate<T> isAffected) {
        return elements.stream().filter(isAffected).toList();
    }

    private void addEventsForUser(UserName name, @Nullable UserDefinition previous, @Nullable UserDefinition current) {
        Map<String, Object> identity = Map.of("name", name.value());
        if (current == null) {
            if (previous != null) {
                events.add("user.deleted", identity);
            }
            return;
        }
        if (previous == null) {
            events.add("user.created", identity);
        } else if (!previous.passwordHash().equals(current.passwordHash())) {
            events.add(current.passwordHash().isEmpty() ? "user.password.cleared" : "user.password.changed", identity);
        }
        if (!current.tags().equals(previous == null ? List.of() : previous.tags())) {
            events.add("user.tags.set", Map.of("name", name.value(), "tags", current.tags()));
        }
    }

    private static Map<String, Object> keyFields(UserName user, VhostName vhost) {
        return Map.of("user", user.value(), "vhost", vhost.value());
    }

    private static Map<String, Object> fields(PermissionDefinition permission) {
        Map<String, Object> fields = new HashMap<>(keyFields(permission.user(), permission.vhost()));
        fields.put("configure", permission.configure());
        fields.put("write", permission.write());
        fields.put("read", permission.read());
        return fields;
    }

    private static Map<String, Object> fields(TopicPermissionDefinition permission) {
        Map<String, Object> fields = new HashMap<>(keyFields(permission.user(), permission.vhost()));
        fields.put("exchange", permission.exchange());
        fields.put("write", permission.write());
        fields.put("read", permission.read());
        return fields;
    }

    /** Adds the events for user limits. An event only contains the limits that changed. */
    void addLimitEvents() {
        EventCollector.compare(
                before.userLimits().entrySet(),
                after.userLimits().entrySet(),
                Map.Entry::getKey,
                (previous, entry) -> addLimitEvents(
                        entry.getKey(), previous == null ? Map.of() : previous.getValue(), entry.getValue()),
                entry -> {
                    if (after.user(entry.getKey()) != null) {
                        addLimitEvents(entry.getKey(), entry.getValue(), Map.of());
                    }
                });
    }

    private void addLimitEvents(UserName user, Map<String, Object> previous, Map<String, Object> current) {
        Map<String, Object> changed = new HashMap<>(current);
        changed.entrySet().removeIf(entry -> Objects.equals(previous.get(entry.getKey()), entry.getValue()));
        Map<String, Object> identity = Map.of("name", "limits", "username", user.value());
        if (!changed.isEmpty()) {
            changed.putAll(identity);
            events.add("user.limits.set", changed);
        }
        if (!current.keySet().containsAll(previous.keySet())) {
            events.add("user.limits.cleared", identity);
        }
    }
}

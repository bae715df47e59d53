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

/** The events of users, their permissions and their limits. Passwords and their hashes are in none. */
final class AccessEvents {
    private final EventCollector events;
    private final DefinitionsImage before;
    private final DefinitionsImage after;

    AccessEvents(EventCollector events, DefinitionsImage before, DefinitionsImage after) {
        this.events = events;
        this.before = before;
        this.after = after;
    }

    void ofUsers(Set<UserName> changed) {
        if (changed.isEmpty()) {
            return;
        }
        changed.forEach(each -> ofUser(each, before.user(each), after.user(each)));
        Set<VhostName> vhosts = new TreeSet<>(before.vhosts().keySet());
        vhosts.addAll(after.vhosts().keySet());
        for (VhostName vhost : vhosts) {
            // The permissions of a deleted user go without events.
            Predicate<UserName> isConcerned = user -> changed.contains(user) && after.user(user) != null;
            EventCollector.compare(
                    some(before.permissions(vhost), each -> isConcerned.test(each.user())),
                    some(after.permissions(vhost), each -> isConcerned.test(each.user())),
                    PermissionDefinition::user,
                    (earlier, each) -> events.add("permission.created", fields(each)),
                    each -> events.add("permission.deleted", holder(each.user(), vhost)));
            EventCollector.compare(
                    some(before.topicPermissions(vhost), each -> isConcerned.test(each.user())),
                    some(after.topicPermissions(vhost), each -> isConcerned.test(each.user())),
                    each -> List.of(each.user(), each.exchange()),
                    (earlier, each) -> events.add("topic.permission.created", fields(each)),
                    each -> {
                        Map<String, Object> fields = new HashMap<>(holder(each.user(), vhost));
                        fields.put("exchange", each.exchange());
                        events.add("topic.permission.deleted", fields);
                    });
        }
    }

    private static <T> List<T> some(Collection<T> all, Predicate<T> isConcerned) {
        return all.stream().filter(isConcerned).toList();
    }

    private void ofUser(UserName name, @Nullable UserDefinition was, @Nullable UserDefinition is) {
        Map<String, Object> named = Map.of("name", name.value());
        if (is == null) {
            if (was != null) {
                events.add("user.deleted", named);
            }
            return;
        }
        if (was == null) {
            events.add("user.created", named);
        } else if (!was.passwordHash().equals(is.passwordHash())) {
            events.add(is.passwordHash().isEmpty() ? "user.password.cleared" : "user.password.changed", named);
        }
        if (!is.tags().equals(was == null ? List.of() : was.tags())) {
            events.add("user.tags.set", Map.of("name", name.value(), "tags", is.tags()));
        }
    }

    private static Map<String, Object> holder(UserName user, VhostName vhost) {
        return Map.of("user", user.value(), "vhost", vhost.value());
    }

    private static Map<String, Object> fields(PermissionDefinition permission) {
        Map<String, Object> fields = new HashMap<>(holder(permission.user(), permission.vhost()));
        fields.put("configure", permission.configure());
        fields.put("write", permission.write());
        fields.put("read", permission.read());
        return fields;
    }

    private static Map<String, Object> fields(TopicPermissionDefinition permission) {
        Map<String, Object> fields = new HashMap<>(holder(permission.user(), permission.vhost()));
        fields.put("exchange", permission.exchange());
        fields.put("write", permission.write());
        fields.put("read", permission.read());
        return fields;
    }

    /** The limits of users. An event has only the limits that were changed. */
    void ofLimits() {
        EventCollector.compare(
                before.userLimits().entrySet(),
                after.userLimits().entrySet(),
                Map.Entry::getKey,
                (earlier, each) ->
                        ofLimits(each.getKey(), earlier == null ? Map.of() : earlier.getValue(), each.getValue()),
                each -> {
                    if (after.user(each.getKey()) != null) {
                        ofLimits(each.getKey(), each.getValue(), Map.of());
                    }
                });
    }

    private void ofLimits(UserName user, Map<String, Object> was, Map<String, Object> is) {
        Map<String, Object> set = new HashMap<>(is);
        set.entrySet().removeIf(each -> Objects.equals(was.get(each.getKey()), each.getValue()));
        Map<String, Object> named = Map.of("name", "limits", "username", user.value());
        if (!set.isEmpty()) {
            set.putAll(named);
            events.add("user.limits.set", set);
        }
        if (!is.keySet().containsAll(was.keySet())) {
            events.add("user.limits.cleared", named);
        }
    }
}

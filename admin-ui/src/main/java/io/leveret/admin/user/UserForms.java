package io.leveret.admin.user;

import io.leveret.model.api.Tag;
import io.leveret.model.view.PermissionView;
import io.leveret.model.view.TopicPermissionView;
import io.leveret.model.view.UserView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The initial form values on the Users page, taken from the user being edited. {@code name} is empty if none is. */
public record UserForms(String name, List<String> tags, PermissionView permission, TopicPermissionView topic) {
    private static final List<String> KNOWN_TAGS =
            Stream.of(Tag.values()).map(Tag::word).toList();

    private static final String MATCH_ALL = ".*";

    /** Fills the forms. The query parameters {@code in} (the vhost) and {@code exchange} select the permission. */
    static UserForms of(
            @Nullable UserView user,
            List<PermissionView> permissions,
            List<TopicPermissionView> topics,
            Map<String, String> query) {
        String name = user == null ? "" : user.name();
        return new UserForms(
                name,
                user == null ? List.of() : user.tags(),
                permissions.stream()
                        .filter(entry -> entry.user().equals(name) && matches(query.get("in"), entry.vhost()))
                        .findFirst()
                        .orElse(new PermissionView(name, "/", MATCH_ALL, MATCH_ALL, MATCH_ALL)),
                topics.stream()
                        .filter(entry -> entry.user().equals(name) && matches(query.get("in"), entry.vhost()))
                        .filter(entry -> matches(query.get("exchange"), entry.exchange()))
                        .findFirst()
                        .orElse(new TopicPermissionView(name, "/", "amq.topic", MATCH_ALL, MATCH_ALL)));
    }

    private static boolean matches(@Nullable String filter, String value) {
        return filter == null || filter.equals(value);
    }

    public boolean isEditing() {
        return !name.isEmpty();
    }

    /** Returns the tags that get a checkbox: the built-in ones, and any others that the user has. */
    public List<String> boxes() {
        return Stream.concat(KNOWN_TAGS.stream(), tags.stream()).distinct().toList();
    }
}

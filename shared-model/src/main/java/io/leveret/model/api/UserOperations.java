package io.leveret.model.api;

import static io.leveret.model.api.Operation.delete;
import static io.leveret.model.api.Operation.get;
import static io.leveret.model.api.Operation.list;
import static io.leveret.model.api.Operation.post;
import static io.leveret.model.api.Operation.put;

import io.leveret.model.control.UserDeclaration;
import io.leveret.model.control.UserNames;
import io.leveret.model.control.Value;
import io.leveret.model.view.PermissionView;
import io.leveret.model.view.TopicPermissionView;
import io.leveret.model.view.UserLimitsView;
import io.leveret.model.view.UserView;
import java.util.List;

/** Operations on internal users and their limits. */
public final class UserOperations {
    public static final Operation<List<UserView>> LIST = list("users", UserView.class)
            .forward(Tag.ADMINISTRATOR, "Lists the users")
            .accepts(Query.PAGED);
    public static final Operation<List<UserView>> WITHOUT_PERMISSIONS = list(
                    "users/without-permissions", UserView.class)
            .forward(Tag.ADMINISTRATOR, "Lists the users without access to any vhost")
            .accepts(Query.PAGED);
    public static final Operation<Void> BULK_DELETE = post("users/bulk-delete", UserNames.class)
            .requires("users")
            .forward(Tag.ADMINISTRATOR, "Deletes users, given as a list or with commas")
            .audited(Audit.setting("delete", "user").named("{users}"));
    public static final Operation<UserView> GET = get("users/{name}", UserView.class)
            .forward(Tag.ADMINISTRATOR, "One user")
            .accepts(Query.COLUMNS);
    public static final Operation<Void> SAVE = put("users/{name}", UserDeclaration.class)
            .expose(Tag.ADMINISTRATOR, "Creates or changes a user")
            .audited(Audit.setting("save", "user"), GET)
            .responds(201, 204);
    public static final Operation<Void> DELETE = delete("users/{name}")
            .forward(Tag.ADMINISTRATOR, "Deletes a user")
            .audited(Audit.setting("delete", "user"), GET);
    public static final Operation<List<PermissionView>> PERMISSIONS = list(
                    "users/{name}/permissions", PermissionView.class)
            .forward(Tag.ADMINISTRATOR, "Lists the permissions of a user");
    public static final Operation<List<TopicPermissionView>> TOPIC_PERMISSIONS = list(
                    "users/{name}/topic-permissions", TopicPermissionView.class)
            .forward(Tag.ADMINISTRATOR, "Lists the topic permissions of a user");
    public static final Operation<List<UserLimitsView>> ALL_LIMITS =
            list("user-limits", UserLimitsView.class).forward(Tag.ADMINISTRATOR, "Lists the limits of all users");
    public static final Operation<List<UserLimitsView>> LIMITS =
            list("user-limits/{name}", UserLimitsView.class).expose(Tag.MANAGEMENT, "The limits of a user");
    public static final Operation<Void> SET_LIMIT = put("user-limits/{name}/{limit}", Value.class)
            .requires("value")
            .forward(Tag.ADMINISTRATOR, "Sets max-connections or max-channels for a user")
            .audited(Audit.setting("set {limit} of", "user limit").named("{name}: {limit}"), LIMITS);
    public static final Operation<Void> CLEAR_LIMIT = delete("user-limits/{name}/{limit}")
            .forward(Tag.ADMINISTRATOR, "Clears a limit of a user")
            .audited(Audit.setting("clear {limit} of", "user limit").named("{name}: {limit}"), LIMITS);

    private UserOperations() {}
}

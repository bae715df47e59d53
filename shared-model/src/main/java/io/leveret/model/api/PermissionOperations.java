package io.leveret.model.api;

import static io.leveret.model.api.Operation.delete;
import static io.leveret.model.api.Operation.get;
import static io.leveret.model.api.Operation.list;
import static io.leveret.model.api.Operation.put;

import io.leveret.model.control.PermissionDeclaration;
import io.leveret.model.control.TopicPermissionDeclaration;
import io.leveret.model.view.PermissionView;
import io.leveret.model.view.TopicPermissionView;
import java.util.List;

/** Operations on permissions and topic permissions. */
public final class PermissionOperations {
    public static final Operation<List<PermissionView>> LIST = list("permissions", PermissionView.class)
            .forward(Tag.ADMINISTRATOR, "Lists all permissions")
            .accepts(Query.PAGED);
    public static final Operation<PermissionView> GET = get("permissions/{vhost}/{user}", PermissionView.class)
            .forward(Tag.ADMINISTRATOR, "The permissions of a user in a vhost");
    public static final Operation<Void> SET = put("permissions/{vhost}/{user}", PermissionDeclaration.class)
            .requires("configure", "write", "read")
            .forward(Tag.ADMINISTRATOR, "Sets permissions")
            .audited(Audit.setting("save", "permission").named("{user}"), GET)
            .responds(201, 204);
    public static final Operation<Void> CLEAR = delete("permissions/{vhost}/{user}")
            .forward(Tag.ADMINISTRATOR, "Revokes permissions")
            .audited(Audit.setting("delete", "permission").named("{user}"), GET);
    public static final Operation<List<TopicPermissionView>> LIST_TOPICS = list(
                    "topic-permissions", TopicPermissionView.class)
            .forward(Tag.ADMINISTRATOR, "Lists all topic permissions")
            .accepts(Query.PAGED);
    public static final Operation<List<TopicPermissionView>> GET_TOPICS = list(
                    "topic-permissions/{vhost}/{user}", TopicPermissionView.class)
            .forward(Tag.ADMINISTRATOR, "The topic permissions of a user in a vhost");
    public static final Operation<Void> SET_TOPIC = put(
                    "topic-permissions/{vhost}/{user}", TopicPermissionDeclaration.class)
            .requires("exchange", "write", "read")
            .forward(Tag.ADMINISTRATOR, "Sets the topic permission for one exchange")
            .audited(Audit.setting("save", "topic permission").named("{user}"), GET_TOPICS)
            .responds(201, 204);
    public static final Operation<Void> CLEAR_TOPICS = delete("topic-permissions/{vhost}/{user}")
            .refusesIgnored("exchange")
            .forward(Tag.ADMINISTRATOR, "Clears the topic permissions for all exchanges")
            .audited(Audit.setting("delete", "topic permission").named("{user}"), GET_TOPICS);
    public static final Operation<Void> CLEAR_TOPIC = delete("topic-permissions/{vhost}/{user}/{exchange}")
            .forward(Tag.ADMINISTRATOR, "Clears the topic permission for one exchange")
            .audited(Audit.setting("delete", "topic permission").named("{user}"), GET_TOPICS);

    private PermissionOperations() {}
}

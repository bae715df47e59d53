package io.leveret.model.api;

import static io.leveret.model.api.Operation.get;

import io.leveret.model.control.DeletionPreview;

/**
 * Previews of deletions. Each has the path of its deletion below {@code deletion-previews}, and requires the same
 * permissions. Nodes before release 1.4.0 lack these routes. {@link PolicyOperations} previews the deletion of a policy.
 */
public final class DeletionOperations {
    public static final Operation<DeletionPreview> QUEUE = preview("queues/{vhost}/{name}", Tag.MANAGEMENT, "a queue");
    public static final Operation<DeletionPreview> EXCHANGE =
            preview("exchanges/{vhost}/{name}", Tag.MANAGEMENT, "an exchange");
    public static final Operation<DeletionPreview> BINDING =
            preview("bindings/{vhost}/e/{source}/{kind:e|q}/{destination}/{key}", Tag.MANAGEMENT, "a binding");
    public static final Operation<DeletionPreview> VHOST = preview("vhosts/{vhost}", Tag.ADMINISTRATOR, "a vhost");
    public static final Operation<DeletionPreview> USER = preview("users/{name}", Tag.ADMINISTRATOR, "a user");
    public static final Operation<DeletionPreview> PERMISSION =
            preview("permissions/{vhost}/{user}", Tag.ADMINISTRATOR, "a user's permissions");
    public static final Operation<DeletionPreview> TOPIC_PERMISSIONS =
            preview("topic-permissions/{vhost}/{user}", Tag.ADMINISTRATOR, "the topic permissions for all exchanges");
    public static final Operation<DeletionPreview> TOPIC_PERMISSION = preview(
            "topic-permissions/{vhost}/{user}/{exchange}", Tag.ADMINISTRATOR, "the topic permission for one exchange");
    public static final Operation<DeletionPreview> PARAMETER =
            preview("parameters/{component}/{vhost}/{name}", Tag.POLICYMAKER, "a shovel, upstream or other parameter");
    public static final Operation<DeletionPreview> VHOST_LIMIT =
            preview("vhost-limits/{vhost}/{limit}", Tag.ADMINISTRATOR, "a limit of a vhost");
    public static final Operation<DeletionPreview> USER_LIMIT =
            preview("user-limits/{name}/{limit}", Tag.ADMINISTRATOR, "a limit of a user");

    private DeletionOperations() {}

    private static Operation<DeletionPreview> preview(String path, Tag tag, String object) {
        return get("deletion-previews/" + path, DeletionPreview.class)
                .forward(tag, "Lists the effects of deleting " + object);
    }
}

package io.leveret.admin.user;

import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.model.control.PermissionDeclaration;
import io.leveret.model.control.TopicPermissionDeclaration;
import io.leveret.model.control.UserDeclaration;

/** Builds user and permission mutations for the HTTP API and the management UI. */
final class UserMutations {
    private static final String USER = "user";
    private static final String PERMISSION = "permission";
    private static final String TOPIC_PERMISSION = "topic permission";

    private UserMutations() {}

    static ControlPath path(String user) {
        return ControlPath.of("users", user);
    }

    static Mutation save(String user, UserDeclaration declaration) {
        return Mutation.put(USER, "", user, path(user), declaration);
    }

    static Mutation delete(String user) {
        return Mutation.delete(USER, "", user, path(user));
    }

    static Mutation setPermission(String vhost, String user, PermissionDeclaration declaration) {
        return Mutation.put(PERMISSION, vhost, user, ControlPath.of("permissions", vhost, user), declaration);
    }

    static Mutation setPermission(String vhost, String user, JsonBody patterns) {
        patterns.require("configure", "write", "read");
        return setPermission(
                vhost,
                user,
                new PermissionDeclaration(
                        patterns.text("configure", ""), patterns.text("write", ""), patterns.text("read", "")));
    }

    static Mutation revoke(String vhost, String user) {
        return Mutation.delete(PERMISSION, vhost, user, ControlPath.of("permissions", vhost, user));
    }

    static Mutation setTopicPermission(String vhost, String user, TopicPermissionDeclaration patterns) {
        return Mutation.put(TOPIC_PERMISSION, vhost, user, ControlPath.of("topic-permissions", vhost, user), patterns);
    }

    static Mutation revokeTopic(String vhost, String user, String exchange) {
        return Mutation.delete(
                TOPIC_PERMISSION, vhost, user, ControlPath.of("topic-permissions", vhost, user, exchange));
    }

    static Mutation revokeTopics(String vhost, String user) {
        return Mutation.delete(TOPIC_PERMISSION, vhost, user, ControlPath.of("topic-permissions", vhost, user));
    }
}

package io.leveret.admin.user;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.LimitMutations;
import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiAccessInterceptor;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.model.SaltedHash;
import io.leveret.model.control.UserDeclaration;
import io.leveret.model.control.Value;
import io.leveret.model.view.PermissionView;
import io.leveret.model.view.TopicPermissionView;
import io.leveret.model.view.UserLimitsView;
import io.leveret.model.view.UserView;
import io.leveret.model.view.VhostView;
import io.leveret.model.view.WhoamiView;
import jakarta.servlet.http.HttpServletRequest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Serves /api/users, /api/user-limits and /api/whoami. */
@Api
class UserApi {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    UserApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/whoami")
    Object whoami(SignedInUser user) {
        return new WhoamiView(user.name(), user.tags(), user.isInternal());
    }

    @GetMapping("/auth/hash_password/{password}")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object hash(@PathVariable String password) {
        return Map.of("ok", SaltedHash.of(password, RANDOM));
    }

    @GetMapping("/users")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object users(HttpServletRequest request) {
        return ListQuery.of(request).apply(queries.list(ControlPath.of("users"), UserView.class));
    }

    @GetMapping("/users/without-permissions")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object usersWithoutPermissions(HttpServletRequest request) {
        return ListQuery.of(request)
                .apply(queries.list(ControlPath.of("users", "without-permissions"), UserView.class));
    }

    @PostMapping("/users/bulk-delete")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> deleteAll(@RequestBody(required = false) byte @Nullable [] body) {
        List<String> users = JsonBody.of(body).require("users").stringList("users");
        return ApiResponses.of(commands.apply(Mutation.action(
                "delete",
                new Mutation.Subject("user", "", String.join(", ", users), null),
                "POST",
                ControlPath.of("users", "bulk-delete"),
                Map.of("users", users))));
    }

    @GetMapping("/users/{name}")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object user(@PathVariable String name, HttpServletRequest request) {
        return ListQuery.selectColumns(
                request, ApiException.orNotFound(queries.find(UserMutations.path(name), UserView.class)));
    }

    @PutMapping("/users/{name}")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> save(@PathVariable String name, @RequestBody(required = false) byte @Nullable [] body) {
        JsonBody user = JsonBody.of(body);
        if (!user.has("tags") && !user.has("administrator")) {
            throw ApiException.badRequest("tags_not_present");
        }
        if (user.has("password") && user.has("password_hash")) {
            throw ApiException.badRequest("both_password_and_password_hash_are_provided");
        }
        for (String key : List.of("password", "password_hash")) {
            if (user.fields().containsKey(key) && !user.has(key)) {
                throw ApiException.badRequest(
                        "'" + key + "' must not be null; a user without a password has neither of the two fields");
            }
        }
        String hash = user.text("password_hash", "");
        JsonBody.requireBase64(hash);
        UserDeclaration declaration = new UserDeclaration(
                user.has("password") ? user.text("password", "") : null,
                user.has("password_hash") ? hash : null,
                user.has("hashing_algorithm") ? user.text("hashing_algorithm", "") : null,
                user.has("tags") || !user.bool("administrator", false)
                        ? user.stringList("tags")
                        : List.of("administrator"));
        JsonBody permissions = user.nested("permissions");
        List<Mutation> grants = permissions.fields().keySet().stream()
                .map(vhost -> UserMutations.setPermission(requireVhost(vhost), name, permissions.nested(vhost)))
                .toList();
        ResponseEntity<Object> response = ApiResponses.of(commands.apply(UserMutations.save(name, declaration)));
        grants.forEach(commands::apply);
        return response;
    }

    private String requireVhost(String vhost) {
        if (queries.find(ControlPath.of("vhosts", vhost), VhostView.class).isEmpty()) {
            throw ApiException.badRequest(List.of("no_such_vhost", vhost));
        }
        return vhost;
    }

    @DeleteMapping("/users/{name}")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> delete(@PathVariable String name) {
        return ApiResponses.of(commands.apply(UserMutations.delete(name)));
    }

    @GetMapping("/users/{name}/permissions")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object permissions(@PathVariable String name) {
        return queries.list(UserMutations.path(name).plus("permissions"), PermissionView.class);
    }

    @GetMapping("/users/{name}/topic-permissions")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object topicPermissions(@PathVariable String name) {
        return queries.list(UserMutations.path(name).plus("topic-permissions"), TopicPermissionView.class);
    }

    @GetMapping("/user-limits")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object limits() {
        return queries.list(ControlPath.of("user-limits"), UserLimitsView.class);
    }

    @GetMapping("/user-limits/{name}")
    Object limits(@PathVariable String name, SignedInUser user) {
        if (!user.isAdministrator() && !user.owns(name)) {
            throw ApiAccessInterceptor.denied("Not administrator user");
        }
        return queries.list(ControlPath.of("user-limits", name), UserLimitsView.class);
    }

    @PutMapping("/user-limits/{name}/{limit}")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> setLimit(
            @PathVariable String name,
            @PathVariable String limit,
            @RequestBody(required = false) byte @Nullable [] body) {
        Value value = new Value(JsonBody.of(body).require("value").get("value"));
        return ApiResponses.of(commands.apply(LimitMutations.setUserLimit(name, limit, value)));
    }

    @DeleteMapping("/user-limits/{name}/{limit}")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> clearLimit(@PathVariable String name, @PathVariable String limit) {
        return ApiResponses.of(commands.apply(LimitMutations.clearUserLimit(name, limit)));
    }
}

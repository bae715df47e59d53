package io.leveret.admin.user;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiAccessInterceptor;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.BodyConverter;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.model.SaltedHash;
import io.leveret.model.api.AuthOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.PermissionOperations;
import io.leveret.model.api.UserOperations;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.control.UserDeclaration;
import io.leveret.model.view.WhoamiView;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;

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
    Object hash(@PathVariable String password) {
        return Map.of("ok", SaltedHash.of(password, RANDOM));
    }

    @DeleteMapping("/auth/attempts/{node}/source")
    ResponseEntity<Object> resetLoginAttempts(@PathVariable String node) {
        return ApiResponses.of(commands.apply(AuthOperations.RESET_ATTEMPTS.at(node)));
    }

    @PutMapping("/users/{name}")
    ResponseEntity<Object> save(@PathVariable String name, JsonBody user) {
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
        List<Call<Void>> grants = permissions.fields().keySet().stream()
                .map(vhost -> PermissionOperations.SET
                        .at(requireVhost(vhost), name)
                        .withBody(BodyConverter.convert(permissions.nested(vhost), PermissionOperations.SET)))
                .toList();
        ResponseEntity<Object> response =
                ApiResponses.of(commands.apply(UserOperations.SAVE.at(name).withBody(declaration)));
        grants.forEach(commands::apply);
        return response;
    }

    private String requireVhost(String vhost) {
        if (queries.find(VhostOperations.GET.at(vhost)).isEmpty()) {
            throw ApiException.badRequest(List.of("no_such_vhost", vhost));
        }
        return vhost;
    }

    @GetMapping("/user-limits/{name}")
    Object limits(@PathVariable String name, SignedInUser user) {
        if (!user.isAdministrator() && !user.owns(name)) {
            throw ApiAccessInterceptor.denied("Not administrator user");
        }
        return queries.get(UserOperations.LIMITS.at(name));
    }
}

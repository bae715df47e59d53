package io.leveret.node.control.resource.access;

import io.leveret.model.UserName;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.view.UserLimitsView;
import io.leveret.model.view.UserView;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.Limits;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.broker.VhostResource;
import io.leveret.node.runtime.Randomness;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Users, their limits, and the check of passwords. */
public final class UserResource {

    private static final int SALT_BYTES = 4;

    private final ResourceContext resources;

    public UserResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "users", this::all)
                .add("GET", "users/without-permissions", this::withoutPermissions)
                .add("POST", "users/bulk-delete", this::bulkDelete)
                .add("GET", "users/{user}", this::one)
                .add("PUT", "users/{user}", this::put)
                .add("DELETE", "users/{user}", this::delete)
                .add("GET", "user-limits", this::allLimits)
                .add("GET", "user-limits/{user}", this::limitsOfUser)
                .add("PUT", "user-limits/{user}/{limit}", this::putLimit)
                .add("DELETE", "user-limits/{user}/{limit}", this::deleteLimit);
    }

    static UserName name(String part) {
        try {
            return new UserName(part);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    public static UserView view(UserDefinition user, DefinitionsImage image) {
        return new UserView(
                user.name().value(),
                user.passwordHash(),
                user.hashingAlgorithm(),
                user.tags(),
                limits(image, user.name()));
    }

    private HandlerResponse all(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        return HandlerResponse.of(
                image.users().values().stream().map(user -> view(user, image)).toList());
    }

    private HandlerResponse withoutPermissions(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        return HandlerResponse.of(image.users().values().stream()
                .filter(user -> image.vhosts().keySet().stream()
                        .noneMatch(vhost -> image.permission(user.name(), vhost) != null))
                .map(user -> view(user, image))
                .toList());
    }

    private HandlerResponse one(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        UserDefinition user = image.user(name(request.part("user")));
        if (user == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.of(view(user, image));
    }

    private HandlerResponse put(ControlRequest request) {
        JsonNode body = request.json();
        if (!body.has("tags")) {
            throw ControlApiException.badRequest("tags_not_present");
        }
        String algorithm = body.path("hashing_algorithm").asString(PasswordHash.SHA_256);
        UserDefinition user = definition(
                name(request.part("user")), body, algorithm, resources.scope().randomness());
        return resources.put(request, new DefinitionChange.PutUser(user));
    }

    /** A user from a request or a definitions file. @param hashedWith the algorithm, if the body has a hash */
    public static UserDefinition definition(UserName name, JsonNode body, String hashedWith, Randomness randomness) {
        boolean hasHash = body.path("password_hash").isString();
        boolean hasPassword = body.path("password").isString();
        if (hasHash && hasPassword) {
            throw ControlApiException.badRequest("both_password_and_password_hash_are_provided");
        }
        String algorithm = hashedWith;
        String hash = "";
        if (hasHash) {
            hash = checkedHash(body.path("password_hash").stringValue());
            if (!PasswordHash.isKnownAlgorithm(algorithm)) {
                throw ControlApiException.badRequest("unknown hashing algorithm " + algorithm);
            }
        } else {
            algorithm = PasswordHash.SHA_256;
            String password = body.path("password").asString("");
            if (!password.isEmpty()) {
                byte[] salt = new byte[SALT_BYTES];
                randomness.fill(salt);
                hash = PasswordHash.of(password, salt);
            }
        }
        return new UserDefinition(name, hash, algorithm, VhostResource.tags(body.path("tags")));
    }

    private static String checkedHash(String hash) {
        try {
            Base64.getDecoder().decode(hash);
            return hash;
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest(List.of("not_base64", hash));
        }
    }

    private HandlerResponse delete(ControlRequest request) {
        return resources.put(request, new DefinitionChange.DeleteUser(name(request.part("user"))));
    }

    private HandlerResponse bulkDelete(ControlRequest request) {
        List<UserName> names = new ArrayList<>();
        request.required("users").forEach(user -> names.add(name(user.asString(""))));
        DefinitionsImage image = resources.cluster().image().definitions();
        for (UserName each : names) {
            if (image.user(each) == null) {
                throw ControlApiException.badRequest(List.of("no_such_user", each.value()));
            }
        }
        names.forEach(each -> resources.change(request, new DefinitionChange.DeleteUser(each)));
        return HandlerResponse.done();
    }

    private static Map<String, Integer> limits(DefinitionsImage image, UserName user) {
        return Limits.shown(image.userLimits(user));
    }

    private HandlerResponse allLimits(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        return HandlerResponse.of(image.userLimits().keySet().stream()
                .map(user -> new UserLimitsView(user.value(), limits(image, user)))
                .filter(view -> !view.value().isEmpty())
                .toList());
    }

    private HandlerResponse limitsOfUser(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        UserName user = name(request.part("user"));
        if (image.user(user) == null) {
            throw ControlApiException.notFound();
        }
        Map<String, Integer> limits = limits(image, user);
        return HandlerResponse.of(limits.isEmpty() ? List.of() : List.of(new UserLimitsView(user.value(), limits)));
    }

    private HandlerResponse putLimit(ControlRequest request) {
        JsonNode value = request.required("value");
        UserName user = name(request.part("user"));
        if (!Limits.OF_USERS.contains(request.part("limit"))) {
            throw ControlApiException.badRequest(
                    "Unrecognised terms [{<<\"" + request.part("limit") + "\">>," + value + "}] in user-limits");
        }
        if (!value.isIntegralNumber() || !value.canConvertToLong()) {
            throw ControlApiException.badRequest(request.part("limit") + " should be a number, actually was " + value);
        }
        if (resources.cluster().image().definitions().user(user) == null) {
            throw ControlApiException.badRequest(List.of("no_such_user", user.value()));
        }
        resources.change(request, new DefinitionChange.SetUserLimit(user, request.part("limit"), value.longValue()));
        return HandlerResponse.done();
    }

    private HandlerResponse deleteLimit(ControlRequest request) {
        resources.change(
                request, new DefinitionChange.SetUserLimit(name(request.part("user")), request.part("limit"), null));
        return HandlerResponse.done();
    }
}

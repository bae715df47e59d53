package io.leveret.node.control.resource.access;

import io.leveret.model.UndecodedText;
import io.leveret.model.UserName;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.UserOperations;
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
import io.leveret.node.control.resource.broker.ClusterFacts;
import io.leveret.node.control.resource.broker.VhostResource;
import io.leveret.node.runtime.Randomness;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Routes for users and their limits. */
public final class UserResource {

    private static final int SALT_BYTES = 4;

    private final ResourceContext resources;
    private final Supplier<Randomness> randomness;

    public UserResource(ResourceContext resources, Supplier<Randomness> randomness) {
        this.resources = resources;
        this.randomness = randomness;
    }

    public void addTo(Routes routes) {
        routes.add(UserOperations.LIST, this::listAll)
                .add(UserOperations.WITHOUT_PERMISSIONS, this::listWithoutPermissions)
                .add(UserOperations.BULK_DELETE, this::bulkDelete)
                .add(UserOperations.GET, this::get)
                .add(UserOperations.SAVE, this::put)
                .add(UserOperations.DELETE, this::delete)
                .add(DeletionOperations.USER, request -> ClusterFacts.previewDeletion(resources, deletion(request)))
                .add(UserOperations.ALL_LIMITS, this::allLimits)
                .add(UserOperations.LIMITS, this::limitsOfUser)
                .add(UserOperations.SET_LIMIT, this::putLimit)
                .add(UserOperations.CLEAR_LIMIT, this::deleteLimit)
                .add(
                        DeletionOperations.USER_LIMIT,
                        request -> ClusterFacts.previewDeletion(resources, limitDeletion(request)));
    }

    static UserName name(String name) {
        try {
            return new UserName(name);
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

    private HandlerResponse listAll(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        return HandlerResponse.ok(
                image.users().values().stream().map(user -> view(user, image)).toList());
    }

    private HandlerResponse listWithoutPermissions(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        return HandlerResponse.ok(image.users().values().stream()
                .filter(user -> image.vhosts().keySet().stream()
                        .noneMatch(vhost -> image.permission(user.name(), vhost) != null))
                .map(user -> view(user, image))
                .toList());
    }

    private HandlerResponse get(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        UserDefinition user = image.user(name(request.pathParam("name")));
        if (user == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(view(user, image));
    }

    /** Whether the user exists and has the tag that protects it from changes through the admin. */
    public static boolean isProtected(@Nullable UserDefinition user) {
        return user != null && user.tags().contains(UserView.PROTECTED_TAG);
    }

    /** Rejects the request if the user is protected. As in RabbitMQ 4, the CLI is exempt. */
    private UserName requireUnprotected(ControlRequest request, String name) {
        UserName user = name(name);
        if (request.login() != null
                && isProtected(resources.cluster().image().definitions().user(user))) {
            throw ControlApiException.badRequest("user '" + user + "' has the tag " + UserView.PROTECTED_TAG
                    + ", so only the CLI can change or delete it");
        }
        return user;
    }

    private HandlerResponse put(ControlRequest request) {
        JsonNode body = request.json();
        if (!body.has("tags")) {
            throw ControlApiException.badRequest("tags_not_present");
        }
        String algorithm = body.path("hashing_algorithm").asString(PasswordHash.SHA_256);
        UserDefinition user =
                parseUser(requireUnprotected(request, request.pathParam("name")), body, algorithm, randomness.get());
        String password =
                body.path("password").isString() ? body.path("password").stringValue() : "";
        checkPasswordEncoding(password, resources.store().image().user(user.name()));
        boolean isUnchanged = !password.isEmpty()
                && hasPasswordAndTags(resources.store().image().user(user.name()), password, user.tags());
        return resources
                .submitAndRespond(request, new DefinitionChange.PutUser(user))
                .asNoOpIf(isUnchanged);
    }

    /** Refuses a password that has lost bytes in decoding, unless the user has it already. */
    public static void checkPasswordEncoding(String password, @Nullable UserDefinition existing) {
        if (UndecodedText.isIn(password) && !hasPassword(existing, password)) {
            throw ControlApiException.badRequest(UndecodedText.errorMessage("the password"));
        }
    }

    /** Detects a repeated request, which a comparison of the hashes would miss because each has a new salt. */
    private static boolean hasPasswordAndTags(@Nullable UserDefinition user, String password, List<String> tags) {
        return user != null && user.tags().equals(tags) && hasPassword(user, password);
    }

    private static boolean hasPassword(@Nullable UserDefinition user, String password) {
        return user != null
                && user.hashingAlgorithm().equals(PasswordHash.SHA_256)
                && PasswordHash.matches(
                        user.passwordHash(), PasswordHash.SHA_256, password.getBytes(StandardCharsets.UTF_8));
    }

    /** Parses a user from JSON. {@code hashAlgorithm} describes password_hash; a plain password gets SHA-256. */
    public static UserDefinition parseUser(UserName name, JsonNode body, String hashAlgorithm, Randomness random) {
        boolean hasHash = body.path("password_hash").isString();
        boolean hasPassword = body.path("password").isString();
        if (hasHash && hasPassword) {
            throw ControlApiException.badRequest("both_password_and_password_hash_are_provided");
        }
        String algorithm = hashAlgorithm;
        String hash = "";
        if (hasHash) {
            hash = validateHash(body.path("password_hash").stringValue());
            if (!PasswordHash.isKnownAlgorithm(algorithm)) {
                throw ControlApiException.badRequest("unknown hashing algorithm " + algorithm);
            }
        } else {
            algorithm = PasswordHash.SHA_256;
            String password = body.path("password").asString("");
            if (!password.isEmpty()) {
                byte[] salt = new byte[SALT_BYTES];
                random.fill(salt);
                hash = PasswordHash.of(password, salt);
            }
        }
        return new UserDefinition(name, hash, algorithm, VhostResource.parseTags(body.path("tags")));
    }

    private static String validateHash(String hash) {
        try {
            Base64.getDecoder().decode(hash);
            return hash;
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest(List.of("not_base64", hash));
        }
    }

    private HandlerResponse delete(ControlRequest request) {
        return resources.submitAndRespond(request, deletion(request));
    }

    private DefinitionChange deletion(ControlRequest request) {
        return new DefinitionChange.DeleteUser(requireUnprotected(request, request.pathParam("name")));
    }

    private HandlerResponse bulkDelete(ControlRequest request) {
        List<UserName> names = new ArrayList<>();
        request.requiredField("users").forEach(user -> names.add(requireUnprotected(request, user.asString(""))));
        DefinitionsImage image = resources.cluster().image().definitions();
        for (UserName user : names) {
            if (image.user(user) == null) {
                throw ControlApiException.badRequest(List.of("no_such_user", user.value()));
            }
        }
        names.forEach(user -> resources.submit(request, new DefinitionChange.DeleteUser(user)));
        return HandlerResponse.noContent();
    }

    private static Map<String, Integer> limits(DefinitionsImage image, UserName user) {
        return Limits.toView(image.userLimits(user));
    }

    private HandlerResponse allLimits(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        return HandlerResponse.ok(image.userLimits().keySet().stream()
                .map(user -> new UserLimitsView(user.value(), limits(image, user)))
                .filter(view -> !view.value().isEmpty())
                .toList());
    }

    private HandlerResponse limitsOfUser(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        UserName user = name(request.pathParam("name"));
        if (image.user(user) == null) {
            throw ControlApiException.notFound();
        }
        Map<String, Integer> limits = limits(image, user);
        return HandlerResponse.ok(limits.isEmpty() ? List.of() : List.of(new UserLimitsView(user.value(), limits)));
    }

    private HandlerResponse putLimit(ControlRequest request) {
        JsonNode value = request.requiredField("value");
        UserName user = name(request.pathParam("name"));
        if (!Limits.USER_LIMIT_NAMES.contains(request.pathParam("limit"))) {
            throw ControlApiException.badRequest(
                    "Unrecognised terms [{<<\"" + request.pathParam("limit") + "\">>," + value + "}] in user-limits");
        }
        if (!value.isIntegralNumber() || !value.canConvertToLong()) {
            throw ControlApiException.badRequest(
                    request.pathParam("limit") + " should be a number, actually was " + value);
        }
        if (resources.cluster().image().definitions().user(user) == null) {
            throw ControlApiException.badRequest(List.of("no_such_user", user.value()));
        }
        resources.submit(
                request, new DefinitionChange.SetUserLimit(user, request.pathParam("limit"), value.longValue()));
        return HandlerResponse.noContent();
    }

    private HandlerResponse deleteLimit(ControlRequest request) {
        resources.submit(request, limitDeletion(request));
        return HandlerResponse.noContent();
    }

    private static DefinitionChange limitDeletion(ControlRequest request) {
        return new DefinitionChange.SetUserLimit(name(request.pathParam("name")), request.pathParam("limit"), null);
    }
}

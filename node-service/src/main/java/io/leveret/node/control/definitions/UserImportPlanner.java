package io.leveret.node.control.definitions;

import io.leveret.model.UserName;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.resource.Limits;
import io.leveret.node.control.resource.access.UserResource;
import io.leveret.node.runtime.Randomness;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Plans the changes that import a user. Like RabbitMQ's, an import removes a password that the entry omits, and never
 * lifts a limit. A plan keeps that password, and makes the limits match. Not thread-safe.
 */
final class UserImportPlanner {
    private static final String PASSWORD = "password";
    private static final String PASSWORD_HASH = "password_hash";
    private static final String LIMITS = "limits";

    private final DefinitionsFile file;
    private final ImportPlan plan;
    private final Randomness random;

    UserImportPlanner(DefinitionsFile file, ImportPlan plan, Randomness random) {
        this.file = file;
        this.plan = plan;
        this.random = random;
    }

    void planUser(ImportEntry entry) {
        UserName name = new UserName(entry.addressableName());
        if (!isBase64(entry.optionalString(PASSWORD_HASH))) {
            entry.refuseField(
                    PASSWORD_HASH,
                    "not a hash. Is this a template that was not filled in? A password in clear belongs in 'password'");
            return;
        }
        UserDefinition user = UserResource.parseUser(name, entry.json(), file.hashingAlgorithm(entry), random);
        Map<String, Object> limits = Json.toMap(entry.json().path(LIMITS));
        List<String> errors = Limits.validate(Limits.USER_LIMIT_NAMES, limits);
        if (!errors.isEmpty()) {
            entry.refuseField(LIMITS, String.join("; ", errors));
            return;
        }
        UserDefinition existing = plan.image().user(name);
        UserResource.checkPasswordEncoding(entry.optionalString(PASSWORD), existing);
        UserDefinition imported = resolvePassword(entry, user, existing);
        plan.add(entry, new DefinitionChange.PutUser(imported));
        if (UserResource.isProtected(existing) && !imported.equals(existing)) {
            entry.addNote("this user is changed, although it has the tag protected");
        }
        planLimits(entry, name, limits);
        user.tags().forEach(tag -> warnIfMistyped(entry, tag));
        checkHash(entry, user);
    }

    /** Returns the user with the password that it will have. */
    private UserDefinition resolvePassword(ImportEntry entry, UserDefinition user, @Nullable UserDefinition existing) {
        if (existing == null || existing.passwordHash().isEmpty()) {
            return user;
        }
        UserDefinition withStoredHash =
                new UserDefinition(user.name(), existing.passwordHash(), existing.hashingAlgorithm(), user.tags());
        if (!user.passwordHash().isEmpty()) {
            // A new salt for the same password would end the user's sessions.
            return isSamePassword(entry.optionalString(PASSWORD), user, existing) ? withStoredHash : user;
        }
        if (entry.json().path(PASSWORD_HASH).isString()
                || entry.json().path(PASSWORD).isString()) {
            entry.addNote("its password is removed, because the file has an empty one");
        } else if (file.isForPlan()) {
            entry.keep(OmittedField.PASSWORD);
            return withStoredHash;
        } else {
            entry.addNote(
                    "its password is removed, because the file has none. To keep it, use apply instead of an import");
        }
        return user;
    }

    private static boolean isSamePassword(String password, UserDefinition user, UserDefinition existing) {
        return !password.isEmpty()
                && existing.hashingAlgorithm().equals(user.hashingAlgorithm())
                && PasswordHash.matches(
                        existing.passwordHash(), user.hashingAlgorithm(), password.getBytes(StandardCharsets.UTF_8));
    }

    private void planLimits(ImportEntry entry, UserName user, Map<String, Object> limits) {
        limits.forEach(
                (limit, value) -> plan.addUpdate(entry, new DefinitionChange.SetUserLimit(user, limit, (Long) value)));
        JsonNode field = entry.json().path(LIMITS);
        // Erlang writes an empty object as a list.
        boolean isSpecified = field.isObject() || (field.isArray() && field.isEmpty());
        if (!isSpecified && entry.json().hasNonNull(LIMITS)) {
            entry.addNote("limits is ignored, because it is not a JSON object");
        }
        List<String> surplus = plan.image().userLimits(user).keySet().stream()
                .filter(limit -> !limits.containsKey(limit))
                .sorted()
                .toList();
        if (surplus.isEmpty()) {
            return;
        }
        if (!isSpecified) {
            entry.keep(OmittedField.USER_LIMITS);
        } else if (file.isForPlan()) {
            surplus.forEach(limit -> plan.addUpdate(entry, new DefinitionChange.SetUserLimit(user, limit, null)));
        } else {
            entry.addNote(
                    "it keeps " + String.join(" and ", surplus) + ", because an import lifts no limit. Use apply");
        }
    }

    private void checkHash(ImportEntry entry, UserDefinition user) {
        if (entry.json().hasNonNull(PASSWORD_HASH)
                && !entry.json().path(PASSWORD_HASH).isString()) {
            entry.addNote("password_hash is ignored, because it is not a string");
        }
        if (user.passwordHash().isEmpty()) {
            return;
        }
        if (!PasswordHash.hasValidLength(user.hashingAlgorithm(), user.passwordHash())) {
            entry.addNote("this user cannot log in, because password_hash does not fit " + user.hashingAlgorithm()
                    + ". Correct hashing_algorithm, or set a new password");
        } else if (user.hashingAlgorithm().equals(PasswordHash.MD5)) {
            entry.addNote("MD5 is weak: give this user a new password");
        } else if (entry.json().hasNonNull("hashing_algorithm")
                && !file.hashingAlgorithm(entry).equals(user.hashingAlgorithm())) {
            entry.addNote("hashing_algorithm is ignored, because a password in clear is always hashed with SHA-256");
        }
    }

    /** Warns about a user tag that resembles a known tag. Any tag is valid, so a typo would go unnoticed. */
    private static void warnIfMistyped(ImportEntry entry, String tag) {
        String normalized = Normalizer.normalize(tag, Normalizer.Form.NFKC)
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z]", "");
        if (!normalized.equals(tag)
                && normalized.matches("administrator|monitoring|policymaker|management|impersonator|protected")) {
            entry.addNote("the tag '" + tag + "' grants nothing. Did you mean " + normalized + "?");
        }
    }

    private static boolean isBase64(String text) {
        try {
            Base64.getDecoder().decode(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}

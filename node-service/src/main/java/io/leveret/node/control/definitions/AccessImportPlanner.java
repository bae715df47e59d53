package io.leveret.node.control.definitions;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.auth.TopicPattern;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostSettings;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.resource.Limits;
import io.leveret.node.control.resource.access.PermissionResource;
import io.leveret.node.control.resource.access.UserResource;
import io.leveret.node.control.resource.broker.VhostResource;
import io.leveret.node.control.spi.VhostInitializer;
import io.leveret.node.runtime.Randomness;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Plans the changes that import the users, vhosts and permissions of a definitions file. Not thread-safe. */
final class AccessImportPlanner {
    private static final String PASSWORD_HASH = "password_hash";

    private final DefinitionsFile file;
    private final ImportPlan plan;
    private final VhostInitializer initializer;
    private final Randomness random;

    AccessImportPlanner(DefinitionsFile file, ImportPlan plan, VhostInitializer initializer, Randomness random) {
        this.file = file;
        this.plan = plan;
        this.initializer = initializer;
        this.random = random;
    }

    /** @param importer the user to grant full access to new vhosts, unless the file sets its permissions; or null */
    void planAll(@Nullable UserName importer) {
        DefinitionsImage before = plan.image();
        plan.planLastWins(file.entries("users"), this::planUser);
        plan.planLastWins(file.entries("vhosts"), this::planVhost);
        // One vhost at a time, because a vhost's default permissions may refer to a user created for an earlier one.
        file.entries("vhosts")
                .forEach(vhostEntry -> plan.planEach(List.of(vhostEntry), entry -> addDefaults(entry, before)));
        // After the defaults, which replace a new vhost's settings.
        plan.planEach(file.entries("vhosts"), this::planProtection);
        plan.planLastWins(file.entries("permissions"), this::planPermission);
        plan.planLastWins(file.entries("topic_permissions"), this::planTopicPermission);
        plan.planEach(file.entries("vhosts"), entry -> {
            VhostName vhost = new VhostName(entry.addressableName());
            if (importer != null && before.vhost(vhost) == null && plan.image().permission(importer, vhost) == null) {
                plan.addUpdate(
                        entry,
                        new DefinitionChange.PutPermission(
                                new PermissionDefinition(importer, vhost, ".*", ".*", ".*")));
            }
        });
    }

    private void planUser(ImportEntry entry) {
        UserName name = new UserName(entry.addressableName());
        if (!isBase64(entry.optionalString(PASSWORD_HASH))) {
            entry.refuseField(
                    PASSWORD_HASH,
                    "not a hash. Is this a template that was not filled in? A password in clear belongs in 'password'");
            return;
        }
        UserDefinition user = UserResource.parseUser(name, entry.json(), file.hashingAlgorithm(entry), random);
        Map<String, Object> limits = Json.toMap(entry.json().path("limits"));
        List<String> errors = Limits.validate(Limits.USER_LIMIT_NAMES, limits);
        if (!errors.isEmpty()) {
            entry.refuseField("limits", String.join("; ", errors));
            return;
        }
        UserDefinition existing = plan.image().user(name);
        UserResource.checkPasswordEncoding(entry.optionalString("password"), existing);
        UserDefinition imported = reuseStoredHash(user, entry.optionalString("password"));
        plan.add(entry, new DefinitionChange.PutUser(imported));
        if (UserResource.isProtected(existing) && !imported.equals(existing)) {
            entry.addNote("the import replaces this user, although it has the tag protected");
        }
        limits.forEach(
                (limit, value) -> plan.addUpdate(entry, new DefinitionChange.SetUserLimit(name, limit, (Long) value)));
        user.tags().forEach(tag -> warnIfMistyped(entry, tag));
        if (user.passwordHash().isEmpty()) {
            return;
        }
        if (!PasswordHash.hasValidLength(user.hashingAlgorithm(), user.passwordHash())) {
            entry.addNote("this user cannot log in, because password_hash does not fit " + user.hashingAlgorithm()
                    + ". Correct hashing_algorithm, or set a new password");
        } else if (user.hashingAlgorithm().equals(PasswordHash.MD5)) {
            entry.addNote("MD5 is weak: give this user a new password");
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

    /** Reuses the stored hash if the password is unchanged, because a new salt would end the user's sessions. */
    private UserDefinition reuseStoredHash(UserDefinition user, String password) {
        UserDefinition existing = plan.image().user(user.name());
        return existing != null
                        && PasswordHash.matches(
                                existing.passwordHash(),
                                user.hashingAlgorithm(),
                                password.getBytes(StandardCharsets.UTF_8))
                ? new UserDefinition(user.name(), existing.passwordHash(), user.hashingAlgorithm(), user.tags())
                : user;
    }

    /** Plans a vhost's import. If the entry has only a name, as in old exports, the description and tags are kept. */
    private void planVhost(ImportEntry entry) {
        VhostName name = new VhostName(entry.addressableName());
        JsonNode description = vhostField(entry, "description");
        JsonNode tags = vhostField(entry, "tags");
        String configuredType = vhostField(entry, "default_queue_type").asString("");
        String type = QueueType.STREAM.hasKeyword(configuredType) ? null : VhostResource.parseQueueType(configuredType);
        if (plan.image().vhost(name) == null || !description.isMissingNode() || !tags.isMissingNode()) {
            plan.add(
                    entry,
                    new DefinitionChange.PutVhost(
                            new VhostDefinition(name, description.asString(""), VhostResource.parseTags(tags))));
        }
        VhostSettings settings = plan.image().vhostSettings(name);
        if (!configuredType.isEmpty() && !Objects.equals(type, settings.defaultQueueType())) {
            plan.addUpdate(
                    entry,
                    new DefinitionChange.SetVhostSettings(
                            name, settings.withTracingAndQueueType(settings.isTraced(), type)));
        }
        if (QueueType.STREAM.hasKeyword(configuredType)) {
            entry.markChanged("its queues are classic by default, because Leveret does not support streams");
        }
    }

    private void addDefaults(ImportEntry entry, DefinitionsImage before) {
        VhostName name = new VhostName(entry.addressableName());
        if (before.vhost(name) != null || plan.image().vhost(name) == null) {
            return;
        }
        boolean hasType = VhostResource.specifiesQueueType(
                vhostField(entry, "default_queue_type").asString(""));
        initializer.initialChanges(name, user -> plan.image().user(user) != null, random).stream()
                .filter(change -> !(hasType && change instanceof DefinitionChange.SetVhostSettings))
                .forEach(change -> plan.addUpdate(entry, change));
    }

    /** Plans a vhost's deletion protection. If the entry does not mention it, it is kept. */
    private void planProtection(ImportEntry entry) {
        VhostName name = new VhostName(entry.addressableName());
        JsonNode field = vhostField(entry, "protected_from_deletion");
        VhostSettings settings = plan.image().vhostSettings(name);
        String flag = Feature.VHOST_PROTECTION.flag();
        if (!field.isBoolean()) {
            if (!field.isMissingNode() && !field.isNull()) {
                entry.addNote("protected_from_deletion has no effect, because it is neither true nor false");
            }
        } else if (field.booleanValue() && !plan.image().isEnabled(Feature.VHOST_PROTECTION)) {
            entry.addNote("it is not protected from deletion, because the feature flag " + flag
                    + " is disabled. Import the file again when all nodes run this release");
        } else if (field.booleanValue() != settings.isProtected()) {
            plan.addUpdate(
                    entry, new DefinitionChange.SetVhostSettings(name, settings.withProtection(field.booleanValue())));
        }
    }

    /** Reads a vhost field from the top level (RabbitMQ's HTTP export) or from {@code metadata} (its CLI export). */
    private static JsonNode vhostField(ImportEntry vhost, String field) {
        JsonNode json = vhost.json();
        return json.hasNonNull(field) ? json.path(field) : json.path("metadata").path(field);
    }

    private void planPermission(ImportEntry entry) {
        UnaryOperator<String> noExpansion = UnaryOperator.identity();
        plan.add(
                entry,
                new DefinitionChange.PutPermission(new PermissionDefinition(
                        new UserName(entry.requiredString("user")),
                        plan.requireVhost(entry),
                        readPattern(entry, "configure", noExpansion),
                        readPattern(entry, "write", noExpansion),
                        readPattern(entry, "read", noExpansion))));
    }

    private void planTopicPermission(ImportEntry entry) {
        UserName user = new UserName(entry.requiredString("user"));
        VhostName vhost = plan.requireVhost(entry);
        String exchange = entry.requiredString("exchange");
        UnaryOperator<String> expander = pattern -> TopicPattern.expand(pattern, user, vhost);
        plan.add(
                entry,
                new DefinitionChange.PutTopicPermission(new TopicPermissionDefinition(
                        user,
                        vhost,
                        exchange,
                        readPattern(entry, "write", expander),
                        readPattern(entry, "read", expander))));
        if (exchange.isEmpty()) {
            entry.addNote("it has no effect, because the default exchange is not a topic exchange");
        }
    }

    private static String readPattern(ImportEntry entry, String field, UnaryOperator<String> expander) {
        return PermissionResource.validatePattern(field, entry.requiredString(field), expander);
    }
}

package io.leveret.node.control.definitions;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.auth.TopicPattern;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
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

/** Plans the users, vhosts and permissions of a definitions file. One thread. */
final class AccessImportPlanner {
    private static final String HASH = "password_hash";

    private final DefinitionsFile file;
    private final ImportPlan plan;
    private final VhostInitializer newVhosts;
    private final Randomness randomness;

    AccessImportPlanner(DefinitionsFile file, ImportPlan plan, VhostInitializer newVhosts, Randomness randomness) {
        this.file = file;
        this.plan = plan;
        this.newVhosts = newVhosts;
        this.randomness = randomness;
    }

    /** @param importer gets all permissions in new vhosts, unless the file gives others; null for nobody */
    void read(@Nullable UserName importer) {
        DefinitionsImage before = plan.image();
        plan.readLast(file.entries("users"), this::user);
        plan.readLast(file.entries("vhosts"), this::vhost);
        // One after the other, because a vhost may need the user whom an earlier one has brought.
        file.entries("vhosts").forEach(each -> plan.read(List.of(each), entry -> addDefaults(entry, before)));
        plan.readLast(file.entries("permissions"), this::permission);
        plan.readLast(file.entries("topic_permissions"), this::topicPermission);
        plan.read(file.entries("vhosts"), entry -> {
            VhostName vhost = new VhostName(entry.addressableName());
            if (importer != null && before.vhost(vhost) == null && plan.image().permission(importer, vhost) == null) {
                plan.addPart(
                        entry,
                        new DefinitionChange.PutPermission(
                                new PermissionDefinition(importer, vhost, ".*", ".*", ".*")));
            }
        });
    }

    private void user(ImportEntry entry) {
        UserName name = new UserName(entry.addressableName());
        if (!isBase64(entry.optional(HASH))) {
            entry.refuseMember(
                    HASH,
                    "not a hash. Is this a template that was not filled in? A password in clear belongs in 'password'");
            return;
        }
        UserDefinition user = UserResource.definition(name, entry.json(), file.hashingAlgorithm(entry), randomness);
        Map<String, Object> limits = Json.object(entry.json().path("limits"));
        List<String> faults = Limits.faults(Limits.OF_USERS, limits);
        if (!faults.isEmpty()) {
            entry.refuseMember("limits", String.join("; ", faults));
            return;
        }
        plan.add(entry, new DefinitionChange.PutUser(withKnownHash(user, entry.optional("password"))));
        limits.forEach(
                (limit, value) -> plan.addPart(entry, new DefinitionChange.SetUserLimit(name, limit, (Long) value)));
        user.tags().forEach(tag -> noteIfMistyped(entry, tag));
        if (user.passwordHash().isEmpty()) {
            return;
        }
        if (!PasswordHash.hasLengthOf(user.hashingAlgorithm(), user.passwordHash())) {
            entry.note("this user cannot log in, because password_hash does not fit " + user.hashingAlgorithm()
                    + ". Correct hashing_algorithm, or set a new password");
        } else if (user.hashingAlgorithm().equals(PasswordHash.MD5)) {
            entry.note("MD5 is weak: give this user a new password");
        }
    }

    /** Any text may be a tag, so a mistyped one would silently give no rights. */
    private static void noteIfMistyped(ImportEntry entry, String tag) {
        String plain = Normalizer.normalize(tag, Normalizer.Form.NFKC)
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z]", "");
        if (!plain.equals(tag) && plain.matches("administrator|monitoring|policymaker|management|impersonator")) {
            entry.note("the tag '" + tag + "' gives no rights. Did you mean " + plain + "?");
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

    /** The same password with a new salt would count as a change, and end the sessions of the user. */
    private UserDefinition withKnownHash(UserDefinition user, String password) {
        UserDefinition known = plan.image().user(user.name());
        return known != null
                        && PasswordHash.matches(
                                known.passwordHash(),
                                user.hashingAlgorithm(),
                                password.getBytes(StandardCharsets.UTF_8))
                ? new UserDefinition(user.name(), known.passwordHash(), user.hashingAlgorithm(), user.tags())
                : user;
    }

    /** Older versions export only the name of a vhost. Then its description and tags stay as they are. */
    private void vhost(ImportEntry entry) {
        VhostName name = new VhostName(entry.addressableName());
        JsonNode description = metadata(entry, "description");
        JsonNode tags = metadata(entry, "tags");
        String word = metadata(entry, "default_queue_type").asString("");
        String type = word.equals("stream") ? null : VhostResource.queueType(word);
        if (plan.image().vhost(name) == null || !description.isMissingNode() || !tags.isMissingNode()) {
            plan.add(
                    entry,
                    new DefinitionChange.PutVhost(
                            new VhostDefinition(name, description.asString(""), VhostResource.tags(tags))));
        }
        VhostSettings settings = plan.image().vhostSettings(name);
        if (!word.isEmpty() && !Objects.equals(type, settings.defaultQueueType())) {
            plan.addPart(entry, new DefinitionChange.SetVhostSettings(name, settings.with(settings.isTraced(), type)));
        }
        if (word.equals("stream")) {
            entry.differs("its queues are classic by default, because Leveret does not support streams");
        }
    }

    private void addDefaults(ImportEntry entry, DefinitionsImage before) {
        VhostName name = new VhostName(entry.addressableName());
        if (before.vhost(name) != null || plan.image().vhost(name) == null) {
            return;
        }
        boolean hasType = VhostResource.namesQueueType(
                metadata(entry, "default_queue_type").asString(""));
        newVhosts.changes(name, user -> plan.image().user(user) != null, randomness).stream()
                .filter(change -> !(hasType && change instanceof DefinitionChange.SetVhostSettings))
                .forEach(change -> plan.addPart(entry, change));
    }

    /** The HTTP API of RabbitMQ writes these members into the vhost, and its command line into {@code metadata}. */
    private static JsonNode metadata(ImportEntry vhost, String member) {
        JsonNode json = vhost.json();
        return json.hasNonNull(member)
                ? json.path(member)
                : json.path("metadata").path(member);
    }

    private void permission(ImportEntry entry) {
        UnaryOperator<String> asWritten = UnaryOperator.identity();
        plan.add(
                entry,
                new DefinitionChange.PutPermission(new PermissionDefinition(
                        new UserName(entry.text("user")),
                        plan.vhost(entry),
                        pattern(entry, "configure", asWritten),
                        pattern(entry, "write", asWritten),
                        pattern(entry, "read", asWritten))));
    }

    private void topicPermission(ImportEntry entry) {
        UserName user = new UserName(entry.text("user"));
        VhostName vhost = plan.vhost(entry);
        String exchange = entry.text("exchange");
        UnaryOperator<String> expanded = pattern -> TopicPattern.expand(pattern, user, vhost);
        plan.add(
                entry,
                new DefinitionChange.PutTopicPermission(new TopicPermissionDefinition(
                        user, vhost, exchange, pattern(entry, "write", expanded), pattern(entry, "read", expanded))));
        if (exchange.isEmpty()) {
            entry.note("it has no effect, because the default exchange is not a topic exchange");
        }
    }

    private static String pattern(ImportEntry entry, String member, UnaryOperator<String> expanded) {
        return PermissionResource.checked(member, entry.text(member), expanded);
    }
}

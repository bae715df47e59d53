package io.leveret.node.control.definitions;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.auth.TopicPattern;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostSettings;
import io.leveret.node.control.resource.access.PermissionResource;
import io.leveret.node.control.resource.broker.VhostResource;
import io.leveret.node.control.spi.VhostInitializer;
import io.leveret.node.runtime.Randomness;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Plans the changes that import the users, vhosts and permissions of a definitions file. Not thread-safe. */
final class AccessImportPlanner {
    private static final String METADATA = "metadata";
    private static final String QUEUE_TYPE = "default_queue_type";
    private static final String PROTECTION = "protected_from_deletion";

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
        plan.planLastWins(file.entries("users"), new UserImportPlanner(file, plan, random)::planUser);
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

    /** Plans a vhost's import. If the entry has only a name, as in old exports, the description and tags are kept. */
    private void planVhost(ImportEntry entry) {
        VhostName name = new VhostName(entry.addressableName());
        JsonNode description = vhostField(entry, "description");
        JsonNode tags = vhostField(entry, "tags");
        String configuredType = vhostField(entry, QUEUE_TYPE).asString("");
        String type = QueueType.STREAM.hasKeyword(configuredType) ? null : VhostResource.parseQueueType(configuredType);
        VhostDefinition existing = plan.image().vhost(name);
        if (existing == null || !description.isMissingNode() || !tags.isMissingNode()) {
            plan.add(
                    entry,
                    new DefinitionChange.PutVhost(
                            new VhostDefinition(name, description.asString(""), VhostResource.parseTags(tags))));
        } else if (!existing.description().isEmpty() || !existing.tags().isEmpty()) {
            entry.keep(OmittedField.DESCRIPTION);
        }
        VhostSettings settings = plan.image().vhostSettings(name);
        if (!Objects.equals(type, settings.defaultQueueType())) {
            if (!configuredType.isEmpty() || removesQueueType(entry, name, settings)) {
                plan.addUpdate(
                        entry,
                        new DefinitionChange.SetVhostSettings(
                                name, settings.withTracingAndQueueType(settings.isTraced(), type)));
            } else {
                entry.keep(OmittedField.DEFAULT_QUEUE_TYPE);
            }
        }
        if (QueueType.STREAM.hasKeyword(configuredType)) {
            String note = "its queues are classic by default, because Leveret does not support streams";
            if (entry.isUnchanged()) {
                entry.addNote(note);
            } else {
                entry.markChanged(note);
            }
        }
        checkMetadata(entry);
    }

    /**
     * Whether a plan takes an entry without a default queue type to remove it. An export says that a vhost has none by
     * omitting it from {@code metadata}. The node's own default stays, because the same entry would create it, and
     * so does a default on which the file relies.
     */
    private boolean removesQueueType(ImportEntry entry, VhostName vhost, VhostSettings settings) {
        return file.isForPlan()
                && entry.json().path(METADATA).isObject()
                && !Objects.equals(settings.defaultQueueType(), initializer.queueType())
                && file.entries("queues").stream().noneMatch(queue -> isImplicitlyQuorum(queue, vhost));
    }

    /** Whether the entry is for an existing quorum queue of the vhost, and leaves its type to the default. */
    private boolean isImplicitlyQuorum(ImportEntry entry, VhostName vhost) {
        QueueDefinition existing = plan.image().queues(vhost).get(entry.optionalString("name"));
        return existing != null
                && existing.isQuorum()
                && entry.rawVhostName().equals(vhost.value())
                && !QueueType.QUORUM.hasKeyword(entry.optionalString("type"))
                && !QueueType.QUORUM.hasKeyword(
                        entry.json().path("arguments").path(QueueType.ARGUMENT).asString(""));
    }

    /** An export has some fields twice, and an edit of only the second would go unnoticed. */
    private static void checkMetadata(ImportEntry entry) {
        for (String field : List.of("description", "tags", QUEUE_TYPE, PROTECTION)) {
            JsonNode used = vhostField(entry, field);
            JsonNode nested = entry.json().path(METADATA).path(field);
            boolean isSame = field.equals("tags")
                    ? VhostResource.parseTags(used).equals(VhostResource.parseTags(nested))
                    : used.equals(nested);
            if (!isSame && entry.json().path(METADATA).hasNonNull(field)) {
                entry.addNote(
                        "metadata.%s is ignored, because %s differs from it. Change both".formatted(field, field));
            }
        }
    }

    private void addDefaults(ImportEntry entry, DefinitionsImage before) {
        VhostName name = new VhostName(entry.addressableName());
        if (before.vhost(name) != null || plan.image().vhost(name) == null) {
            return;
        }
        boolean hasType =
                VhostResource.specifiesQueueType(vhostField(entry, QUEUE_TYPE).asString(""));
        initializer.initialChanges(name, user -> plan.image().user(user) != null, random).stream()
                .filter(change -> !(hasType && change instanceof DefinitionChange.SetVhostSettings))
                .forEach(change -> plan.addUpdate(entry, change));
    }

    /** Plans a vhost's deletion protection. If the entry does not mention it, it is kept. */
    private void planProtection(ImportEntry entry) {
        VhostName name = new VhostName(entry.addressableName());
        JsonNode field = vhostField(entry, PROTECTION);
        VhostSettings settings = plan.image().vhostSettings(name);
        String flag = Feature.VHOST_PROTECTION.flag();
        if (!field.isBoolean()) {
            if (!field.isMissingNode() && !field.isNull()) {
                entry.addNote("protected_from_deletion has no effect, because it is neither true nor false");
            }
            if (settings.isProtected()) {
                entry.keep(OmittedField.PROTECTION);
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
        return json.hasNonNull(field) ? json.path(field) : json.path(METADATA).path(field);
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

package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.control.resource.broker.OverviewResource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The parsed entries of one or more definitions files that are imported together. Not thread-safe. */
public final class DefinitionsFile {
    private static final List<String> CLUSTER_SECTIONS =
            List.of("users", "vhosts", "permissions", "topic_permissions", "global_parameters");
    private static final List<String> VHOST_SECTIONS =
            List.of("parameters", "policies", "queues", "exchanges", "bindings");

    static final List<String> SECTIONS =
            Stream.concat(CLUSTER_SECTIONS.stream(), VHOST_SECTIONS.stream()).toList();

    private static final String UNKNOWN_SECTION = "unknown";

    /** Matches RabbitMQ versions up to 3.5, which supported only MD5 and so export no hashing algorithm. */
    private static final Pattern MD5_VERSIONS = Pattern.compile("([12]|3\\.[0-5])(\\..*)?");

    private static final Pattern RABBITMQ_4_OR_LATER = Pattern.compile("([4-9]|[1-9][0-9])\\..*");

    private final Map<String, List<ImportEntry>> byKind = new LinkedHashMap<>();
    private final Set<ImportEntry> usersWithMd5 = new HashSet<>();
    private final @Nullable VhostName targetVhost;
    private final Set<String> sections = new HashSet<>();
    private boolean hasPolicyList;
    private boolean isFromLeveret;
    private boolean isFromRabbitMq4;
    private boolean namesExporter;
    private Purpose purpose = Purpose.IMPORT;

    private enum Purpose {
        IMPORT,
        REPORTED_IMPORT,
        PLAN,
        MIGRATION
    }

    /** @param targetVhost the vhost to import all objects into; null to use each object's vhost field */
    DefinitionsFile(@Nullable VhostName targetVhost) {
        this.targetVhost = targetVhost;
    }

    /** Wraps a single file of cluster-wide definitions. */
    public static DefinitionsFile of(JsonNode json) {
        return new DefinitionsFile(null).add("", json);
    }

    /** Adds a file's entries. {@code prefix} is prepended to their locations in the report, to identify the file. */
    DefinitionsFile add(String prefix, JsonNode json) {
        hasPolicyList |= json.has("policies");
        isFromLeveret |= json.path("product_name").asString("").equals(OverviewResource.PRODUCT)
                || json.path("policies").values().stream()
                        .anyMatch(policy -> policy.path("definition").has(PolicyKey.INHERIT.key()));
        isFromRabbitMq4 |= Stream.of("rabbit_version", "rabbitmq_version")
                .map(field -> json.path(field).asString(""))
                .anyMatch(RABBITMQ_4_OR_LATER.asMatchPredicate());
        // Leveret's export of one vhost has only rabbit_version.
        namesExporter |= json.has("product_name") || json.has("rabbitmq_version");
        UnknownFields.ofFile(json, SECTIONS).forEach((field, reason) -> {
            ImportEntry entry = new ImportEntry(UNKNOWN_SECTION, prefix + field, MissingNode.getInstance(), null);
            entry.skip(reason);
            byKind.computeIfAbsent(UNKNOWN_SECTION, key -> new ArrayList<>()).add(entry);
        });
        CLUSTER_SECTIONS.forEach(kind -> add(prefix, json, kind));
        VHOST_SECTIONS.forEach(kind -> add(prefix, json, kind));
        return this;
    }

    private void add(String prefix, JsonNode json, String kind) {
        List<ImportEntry> entries = byKind.computeIfAbsent(kind, key -> new ArrayList<>());
        JsonNode list = json.path(kind);
        if (json.hasNonNull(kind) && !list.isArray() && !(list.isObject() && list.isEmpty())) {
            ImportEntry sectionEntry = new ImportEntry(kind, prefix + kind, list, null);
            sectionEntry.refuse("must be a JSON array");
            entries.add(sectionEntry);
            return;
        }
        if (json.hasNonNull(kind) && (targetVhost == null || VHOST_SECTIONS.contains(kind))) {
            sections.add(kind);
        }
        boolean isClusterWide = CLUSTER_SECTIONS.contains(kind);
        boolean hasMd5 = kind.equals("users")
                && MD5_VERSIONS
                        .matcher(json.path("rabbit_version").asString(""))
                        .matches();
        for (int i = 0; i < list.size(); i++) {
            ImportEntry entry = new ImportEntry(
                    kind, prefix + kind + "[" + i + "]", list.path(i), isClusterWide ? null : targetVhost);
            if (isClusterWide && targetVhost != null) {
                entry.skip("an import into one vhost ignores " + kind + ". Import the file without a vhost");
            }
            if (hasMd5) {
                usersWithMd5.add(entry);
            }
            entries.add(entry);
        }
    }

    /**
     * Marks queues with reserved names ("amq.") as skipped, since no client could declare them. Restores and migrations
     * do not call this, because a server-named queue may hold messages.
     */
    DefinitionsFile skipReservedQueues() {
        entries("queues").stream()
                .filter(entry -> entry.optionalString("name").startsWith("amq."))
                .forEach(entry -> entry.skip("names with 'amq.' belong to the broker. Rename the queue"));
        return this;
    }

    /** Marks the file as the state that the cluster should have, rather than as objects to add. */
    DefinitionsFile forPlan() {
        purpose = Purpose.PLAN;
        return this;
    }

    /** Marks the file as the definitions of a cluster that is being migrated. */
    public DefinitionsFile forMigration() {
        purpose = Purpose.MIGRATION;
        return this;
    }

    /** Marks the file as an import whose report is returned to the user. */
    DefinitionsFile forReport() {
        purpose = Purpose.REPORTED_IMPORT;
        return this;
    }

    /** Whether the user gets the effects of the changes, in addition to the notes. */
    boolean reportsEffects() {
        return purpose == Purpose.REPORTED_IMPORT || purpose == Purpose.PLAN;
    }

    boolean isForPlan() {
        return purpose == Purpose.PLAN;
    }

    /** Whether all objects go into one vhost, and cluster-wide sections are ignored. */
    boolean hasTargetVhost() {
        return targetVhost != null;
    }

    /**
     * Whether a planned entry moves here from another broker, so that its notes should compare the two. An import assumes
     * this for the new and changed objects of any file that is not Leveret's. A plan needs the file to say so.
     */
    boolean isMigrating(ImportEntry entry) {
        return !entry.isOmitted()
                && switch (purpose) {
                    case MIGRATION -> true;
                    case IMPORT, REPORTED_IMPORT -> !isFromLeveret && !entry.isUnchanged();
                    case PLAN -> namesExporter && !isFromLeveret && !entry.isUnchanged();
                };
    }

    /** Whether the file has a "policies" section, as exports do. If not, the policies of its queues are unknown. */
    boolean hasPolicyList() {
        return hasPolicyList;
    }

    /** Whether the file has the section, even if it is empty, and the import does not ignore it. */
    boolean hasSection(String kind) {
        return sections.contains(kind);
    }

    /** Returns the vhosts that the file lists or has objects in. */
    Set<String> namedVhosts() {
        if (targetVhost != null) {
            return Set.of(targetVhost.value());
        }
        Stream<String> ofObjects = Stream.concat(VHOST_SECTIONS.stream(), Stream.of("permissions", "topic_permissions"))
                .flatMap(kind -> entries(kind).stream())
                .map(ImportEntry::rawVhostName);
        return Stream.concat(entries("vhosts").stream().map(entry -> entry.optionalString("name")), ofObjects)
                .collect(Collectors.toSet());
    }

    /** Whether Leveret exported the file, or it uses {@code inherit}. Any other is assumed to be for RabbitMQ. */
    boolean isFromLeveret() {
        return isFromLeveret;
    }

    /** Whether RabbitMQ 4.0 or later exported the file. */
    boolean isFromRabbitMq4() {
        return isFromRabbitMq4;
    }

    List<ImportEntry> entries(String kind) {
        return byKind.getOrDefault(kind, List.of());
    }

    Stream<ImportEntry> entries() {
        return byKind.values().stream().flatMap(List::stream);
    }

    /** Returns the algorithm of a user's password hash. */
    String hashingAlgorithm(ImportEntry user) {
        if (user.json().hasNonNull("hashing_algorithm")) {
            return user.requiredString("hashing_algorithm");
        }
        return usersWithMd5.contains(user) ? PasswordHash.MD5 : PasswordHash.SHA_256;
    }
}

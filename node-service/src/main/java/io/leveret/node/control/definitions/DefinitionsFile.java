package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.control.resource.broker.OverviewResource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The objects of a definitions file, or of several files that count as one. It serves for one import. One thread. */
public final class DefinitionsFile {
    private static final List<String> CLUSTER_SECTIONS =
            List.of("users", "vhosts", "permissions", "topic_permissions", "global_parameters");
    private static final List<String> VHOST_SECTIONS =
            List.of("parameters", "policies", "queues", "exchanges", "bindings");

    /** The versions up to 3.5 knew MD5 only, so their files name no algorithm. */
    private static final Pattern MD5_ONLY_VERSIONS = Pattern.compile("([12]|3\\.[0-5])(\\..*)?");

    private final Map<String, List<ImportEntry>> byKind = new LinkedHashMap<>();
    private final Set<ImportEntry> usersWithMd5 = new HashSet<>();
    private final @Nullable VhostName targetVhost;
    private boolean hasPolicyList;
    private boolean isFromLeveret;

    /** @param targetVhost the vhost of all objects; null when each object names its own */
    DefinitionsFile(@Nullable VhostName targetVhost) {
        this.targetVhost = targetVhost;
    }

    /** One file for the whole cluster. */
    public static DefinitionsFile of(JsonNode json) {
        return new DefinitionsFile(null).add("", json);
    }

    /** @param prefix of the places, which tells the files apart */
    DefinitionsFile add(String prefix, JsonNode json) {
        hasPolicyList |= json.has("policies");
        isFromLeveret |= json.path("product_name").asString("").equals(OverviewResource.PRODUCT);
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
        boolean isClusterWide = CLUSTER_SECTIONS.contains(kind);
        boolean hasMd5 = kind.equals("users")
                && MD5_ONLY_VERSIONS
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
     * Skips the queues that no client could declare. A restore and a migration keep them, because a server-named queue may
     * hold messages.
     */
    DefinitionsFile skipReservedQueues() {
        entries("queues").stream()
                .filter(entry -> entry.optionalString("name").startsWith("amq."))
                .forEach(entry -> entry.skip("names with 'amq.' belong to the broker. Rename the queue"));
        return this;
    }

    /** Every export has one, if only an empty one. A file without it says nothing about the policies of its queues. */
    boolean hasPolicyList() {
        return hasPolicyList;
    }

    /** Any other file counts as written for RabbitMQ. */
    boolean isFromLeveret() {
        return isFromLeveret;
    }

    List<ImportEntry> entries(String kind) {
        return byKind.getOrDefault(kind, List.of());
    }

    Stream<ImportEntry> entries() {
        return byKind.values().stream().flatMap(List::stream);
    }

    /** The algorithm of a user's hash. */
    String hashingAlgorithm(ImportEntry user) {
        if (user.json().hasNonNull("hashing_algorithm")) {
            return user.requiredString("hashing_algorithm");
        }
        return usersWithMd5.contains(user) ? PasswordHash.MD5 : PasswordHash.SHA_256;
    }
}

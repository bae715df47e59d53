package io.leveret.node.broker.definitions;

import io.leveret.model.ShortString;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteGlobalParameter;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutGlobalParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutParameter;
import io.leveret.node.broker.definitions.DefinitionChange.SetFeatureFlag;
import io.leveret.node.broker.definitions.DefinitionChange.SetMigration;
import io.leveret.node.broker.definitions.DefinitionChange.SetRelease;
import io.leveret.node.broker.definitions.DefinitionChange.SetVhostSettings;
import io.leveret.node.broker.definitions.InternalState.Release;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts between {@link InternalState} and its stored form: parameters with {@link ReservedNames}. Parameters are
 * used because every release can store them; a new format would need a feature flag, and the flags are part of this
 * state. Decoding never fails, since older releases let users store any value under these names.
 */
final class InternalStateCodec {
    private static final String TRACING = "tracing";
    private static final String QUEUE_TYPE = "default-queue-type";
    private static final String FEDERATION_NAME = "federation-name";
    private static final String PROTECTED = "protected-from-deletion";
    private static final String VERSION = "version";
    private static final String BOOT = "boot";
    private static final String FEATURES = "features";
    private static final String ZONE = "zone";
    private static final String SOURCE = "source";
    private static final String BROKERS = "brokers";
    private static final String BACK = "back";
    private static final String DRAINING = "draining";
    private static final String STARTED_AT = "started-at";
    private static final String HELD = "held";
    private static final String AUTHOR = "author";
    private static final String AUTHOR_BACKEND = "author_backend";
    private static final String AUTHOR_TAGS = "author_tags";
    private static final String HISTORY = "history";

    /** Stored among a release's features, because a 1.3.0 node would omit a new field from its snapshots. */
    private static final String MIRROR_SESSIONS_PREFIX = "mqtt_mirror_sessions=";

    private InternalStateCodec() {}

    /** Returns the change that a stored parameter represents. */
    static DefinitionChange decodePut(ParameterDefinition stored) {
        if (ReservedNames.isReserved(stored.component(), stored.name())
                && stored.name().equals(ReservedNames.REPLICATION)) {
            return new DefinitionChange.SetReplication(stored.vhost(), decodeReplication(asTable(stored.value())));
        }
        return ReservedNames.isReserved(stored.component(), stored.name())
                ? new SetVhostSettings(stored.vhost(), decodeSettings(asTable(stored.value())))
                : new PutParameter(stored);
    }

    static DefinitionChange decodeDelete(VhostName vhost, String component, String name) {
        return ReservedNames.isReserved(component, name)
                ? new SetVhostSettings(vhost, null)
                : new DeleteParameter(vhost, component, name);
    }

    /** Returns the change that a stored global parameter represents. A null value means a deletion. */
    static DefinitionChange decodeGlobal(String name, @Nullable Object value) {
        if (name.startsWith(ReservedNames.FLAG_PREFIX)) {
            return new SetFeatureFlag(name.substring(ReservedNames.FLAG_PREFIX.length()), value != null);
        } else if (name.startsWith(ReservedNames.RELEASE_PREFIX)) {
            String node = name.substring(ReservedNames.RELEASE_PREFIX.length());
            return new SetRelease(node, value == null ? null : decodeRelease(asTable(value)));
        } else if (name.equals(ReservedNames.MIGRATION)) {
            return new SetMigration(value instanceof Map<?, ?> table ? decodeMigration(table) : null);
        }
        return value == null ? new DeleteGlobalParameter(name) : new PutGlobalParameter(name, value);
    }

    /** The stored form of a global parameter. A null value means a deletion. */
    record StoredGlobal(String name, @Nullable Object value) {}

    static StoredGlobal encode(SetFeatureFlag change) {
        return new StoredGlobal(ReservedNames.FLAG_PREFIX + change.flag(), change.isEnabled() ? Boolean.TRUE : null);
    }

    static StoredGlobal encode(SetRelease change) {
        Release release = change.release();
        String name = ReservedNames.RELEASE_PREFIX + change.node();
        if (release == null) {
            return new StoredGlobal(name, null);
        }
        List<String> features = new ArrayList<>(release.features());
        if (release.mirrorsSessions() != null) {
            features.add(MIRROR_SESSIONS_PREFIX + release.mirrorsSessions());
        }
        Map<String, Object> value =
                new HashMap<>(Map.of(VERSION, release.version(), BOOT, release.boot(), FEATURES, features));
        String zone = release.zone();
        if (zone != null) {
            value.put(ZONE, zone);
        }
        return new StoredGlobal(name, value);
    }

    static StoredGlobal encode(SetMigration change) {
        Migration migration = change.migration();
        if (migration == null) {
            return new StoredGlobal(ReservedNames.MIGRATION, null);
        }
        Map<String, Object> value = new HashMap<>(Map.of(
                SOURCE, migration.source(),
                BROKERS, migration.brokers(),
                BACK, migration.isReverse(),
                DRAINING, migration.draining(),
                STARTED_AT, migration.startedAtMillis(),
                HELD, migration.deferredParameters()));
        Creator author = migration.author();
        if (author != null) {
            value.put(AUTHOR, author.name().value());
            Creator.Grant grant = author.grant();
            if (grant != null) {
                value.put(AUTHOR_BACKEND, grant.backend());
                value.put(AUTHOR_TAGS, grant.tags());
            }
        }
        return new StoredGlobal(ReservedNames.MIGRATION, value);
    }

    static ParameterDefinition encode(VhostName vhost, VhostSettings settings) {
        String type = settings.defaultQueueType();
        Map<String, Object> value = new HashMap<>(Map.of(TRACING, settings.isTraced()));
        if (type != null) {
            value.put(QUEUE_TYPE, type);
        }
        if (settings.federationName() != null) {
            value.put(FEDERATION_NAME, settings.federationName());
        }
        if (settings.isProtected()) {
            value.put(PROTECTED, true);
        }
        return new ParameterDefinition(vhost, ReservedNames.SETTINGS_COMPONENT, ReservedNames.SETTINGS, value, null);
    }

    static ParameterDefinition encode(VhostName vhost, VhostReplicationState replication) {
        VhostReplicationState.Progress progress = replication.progress();
        Map<String, Object> value = new HashMap<>(Map.of(
                "revision",
                replication.revision(),
                "role",
                replication.role().name(),
                "pair",
                replication.pair().id(),
                "term",
                replication.pair().term(),
                SOURCE,
                replication.source(),
                "epoch-base",
                replication.epochBase(),
                "users",
                replication.users()));
        value.put("copied-until", progress.untilMillis());
        value.put("active-base", progress.activeBase());
        value.put("active-index", progress.activeIndex());
        value.put("active-revision", progress.activeRevision());
        ReplicationLineage lineage = replication.history();
        if (!lineage.equals(ReplicationLineage.NONE)) {
            value.put(
                    HISTORY,
                    Map.of(
                            "follower",
                            lineage.follower(),
                            "mark",
                            lineage.mark(),
                            "checked-index",
                            lineage.checkedIndex(),
                            "promoted",
                            lineage.isPromoted(),
                            "marks",
                            lineage.marks()));
        }
        return new ParameterDefinition(vhost, ReservedNames.SETTINGS_COMPONENT, ReservedNames.REPLICATION, value, null);
    }

    private static VhostReplicationState decodeReplication(Map<?, ?> value) {
        return new VhostReplicationState(
                longField(value, "revision"),
                Stream.of(VhostReplicationState.Role.values())
                        .filter(role -> role.name().equals(value.get("role")))
                        .findFirst()
                        .orElse(VhostReplicationState.Role.ACTIVE),
                new VhostReplicationState.Pair(
                        value.get("pair") instanceof String id ? id : "", longField(value, "term")),
                stringsField(value, SOURCE),
                longField(value, "epoch-base"),
                new VhostReplicationState.Progress(
                        longField(value, "copied-until"),
                        longField(value, "active-base"),
                        longField(value, "active-index"),
                        longField(value, "active-revision")),
                stringsField(value, "users"),
                decodeHistory(asTable(value.get(HISTORY))));
    }

    private static ReplicationLineage decodeHistory(Map<?, ?> value) {
        Map<?, ?> stored = asTable(value.get("marks"));
        Map<String, Long> marks = new HashMap<>();
        stored.keySet().stream().map(String::valueOf).forEach(name -> marks.put(name, longField(stored, name)));
        return new ReplicationLineage(
                value.get("follower") instanceof String name ? name : "",
                longField(value, "mark"),
                longField(value, "checked-index"),
                Boolean.TRUE.equals(value.get("promoted")),
                Map.copyOf(marks));
    }

    private static long longField(Map<?, ?> value, String key) {
        return value.get(key) instanceof Number number ? number.longValue() : 0;
    }

    /** Returns the stored form of an image's global parameters, sorted by name. */
    static Collection<StoredGlobal> storedGlobals(DefinitionsImage image) {
        InternalState state = image.internal();
        List<StoredGlobal> result = new ArrayList<>();
        image.globalParameters().forEach((name, value) -> result.add(new StoredGlobal(name, value)));
        state.featureFlags().forEach(flag -> result.add(encode(new SetFeatureFlag(flag, true))));
        state.releases().forEach((node, release) -> result.add(encode(new SetRelease(node, release))));
        if (state.migration() != null) {
            result.add(encode(new SetMigration(state.migration())));
        }
        result.sort(Comparator.comparing(StoredGlobal::name));
        return result;
    }

    /** Returns the stored form of all vhost parameters, sorted by vhost, component and name. */
    static Collection<ParameterDefinition> storedParameters(DefinitionsImage image) {
        List<ParameterDefinition> result = new ArrayList<>();
        image.vhosts().keySet().forEach(vhost -> result.addAll(image.parameters(vhost)));
        image.internal().vhostSettings().forEach((vhost, settings) -> result.add(encode(vhost, settings)));
        image.internal().replications().forEach((vhost, replication) -> result.add(encode(vhost, replication)));
        result.sort(Comparator.comparing(ParameterDefinition::vhost)
                .thenComparing(ParameterDefinition::component)
                .thenComparing(ParameterDefinition::name));
        return result;
    }

    private static VhostSettings decodeSettings(Map<?, ?> value) {
        return new VhostSettings(
                Boolean.TRUE.equals(value.get(TRACING)),
                value.get(QUEUE_TYPE) instanceof String type ? type : null,
                value.get(FEDERATION_NAME) instanceof String name ? name : null,
                Boolean.TRUE.equals(value.get(PROTECTED)));
    }

    private static Release decodeRelease(Map<?, ?> value) {
        List<String> features = new ArrayList<>(stringsField(value, FEATURES));
        Boolean mirrorsSessions = null;
        if (features.remove(MIRROR_SESSIONS_PREFIX + true)) {
            mirrorsSessions = true;
        } else if (features.remove(MIRROR_SESSIONS_PREFIX + false)) {
            mirrorsSessions = false;
        }
        return new Release(
                String.valueOf(value.get(VERSION)),
                value.get(BOOT) instanceof Number boot ? boot.longValue() : -1,
                List.copyOf(features),
                value.get(ZONE) instanceof String zone ? zone : null,
                mirrorsSessions);
    }

    private static Migration decodeMigration(Map<?, ?> value) {
        List<Map<String, Object>> deferred = new ArrayList<>();
        for (Object item : listField(value, HELD)) {
            Map<String, Object> parameter = new LinkedHashMap<>();
            asTable(item).forEach((key, fieldValue) -> parameter.put(String.valueOf(key), fieldValue));
            deferred.add(Collections.unmodifiableMap(parameter));
        }
        return new Migration(
                String.valueOf(value.get(SOURCE)),
                stringsField(value, BROKERS),
                Boolean.TRUE.equals(value.get(BACK)),
                stringsField(value, DRAINING),
                longField(value, STARTED_AT),
                List.copyOf(deferred),
                value.get(AUTHOR) instanceof String name && !name.isEmpty() && ShortString.fits(name)
                        ? new Creator(new UserName(name), decodeGrant(value))
                        : null);
    }

    /** Decodes the backend and tags of an external user who runs a migration. No scopes are needed or stored. */
    private static Creator.@Nullable Grant decodeGrant(Map<?, ?> migration) {
        return migration.get(AUTHOR_BACKEND) instanceof String backend
                ? new Creator.Grant(backend, stringsField(migration, AUTHOR_TAGS), List.of())
                : null;
    }

    private static Map<?, ?> asTable(@Nullable Object value) {
        return value instanceof Map<?, ?> table ? table : Map.of();
    }

    private static List<?> listField(Map<?, ?> value, String key) {
        return value.get(key) instanceof List<?> list ? list : List.of();
    }

    private static List<String> stringsField(Map<?, ?> value, String key) {
        return listField(value, key).stream().map(String::valueOf).toList();
    }
}

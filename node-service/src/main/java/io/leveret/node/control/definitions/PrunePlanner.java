package io.leveret.node.control.definitions;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.resource.access.UserResource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans the removal of the objects that a definitions file lacks, in the vhosts that it names. Not thread-safe. */
final class PrunePlanner {
    private final DefinitionsFile file;
    private final DefinitionsImage before;
    private final Set<String> kinds;
    private final @Nullable UserName caller;

    /** The identities of the file's objects, including those that the import skips. */
    private final Set<List<Object>> listed = new HashSet<>();

    private final List<Removal> removals = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();
    private DefinitionsImage image;

    /** A change that removes the described object, with everything that it is planned to remove along with it. */
    record Removal(String description, DefinitionChange change, DefinitionsDelta delta) {}

    /** @param kinds the comma-separated kinds to prune, which may be empty */
    PrunePlanner(DefinitionsFile file, DefinitionsImport additions, String kinds, @Nullable UserName caller) {
        this.file = file;
        this.before = additions.cluster().definitions();
        this.image = additions.result();
        this.caller = caller;
        this.kinds = Stream.of(kinds.split(",", -1))
                .map(kind -> kind.strip().replace('-', '_'))
                .filter(kind -> !kind.isEmpty())
                .collect(Collectors.toSet());
    }

    List<Removal> removals() {
        return removals;
    }

    List<String> kept() {
        return kept;
    }

    /** Returns the definitions as they will be after the import and the removals. */
    DefinitionsImage result() {
        return image;
    }

    void planAll(QueuePruner queues) {
        if (kinds.isEmpty()) {
            return;
        }
        kinds.forEach(this::checkKind);
        if (before.internal().migration() != null) {
            throw ControlApiException.badRequest(
                    "cannot prune during a migration, because the other cluster may have messages for these queues");
        }
        indexFile();
        Set<String> named = file.namedVhosts();
        for (VhostName vhost : before.vhosts().keySet()) {
            if (named.contains(vhost.value())) {
                planSettings(vhost);
                planQueues(vhost, queues);
                planRouting(vhost);
                planPermissions(vhost);
            }
        }
    }

    private void checkKind(String kind) {
        if (!DefinitionsPlan.PRUNABLE_KINDS.contains(kind)) {
            throw ControlApiException.badRequest(
                    "cannot prune '" + kind + "'. The kinds are " + String.join(", ", DefinitionsPlan.PRUNABLE_KINDS));
        }
        // A misspelt section must not read as an empty one.
        String section = sectionOf(kind);
        if (!file.hasSection(section)) {
            throw ControlApiException.badRequest("cannot prune " + kind + ", because the file has no list '" + section
                    + "' that applies. To remove all, add an empty one");
        }
    }

    private static String sectionOf(String kind) {
        return kind.equals("operator_policies") ? "parameters" : kind;
    }

    private void indexFile() {
        index("policies", "name");
        index("parameters", "component", "name");
        index("queues", "name");
        index("exchanges", "name");
        index("bindings", "source", "destination_type", "destination", "routing_key", "arguments");
        index("permissions", "user");
        index("topic_permissions", "user", "exchange");
        for (ImportEntry vhost : file.entries("vhosts")) {
            if (!vhost.json().path("limits").isEmpty()) {
                listed.add(List.of("parameters", vhost.optionalString("name"), List.of("vhost-limits", "limits")));
            }
        }
    }

    private void index(String section, String... fields) {
        for (ImportEntry entry : file.entries(section)) {
            List<?> key = Stream.of(fields)
                    .map(field -> field.equals("arguments") ? entry.arguments() : entry.optionalString(field))
                    .toList();
            listed.add(List.of(section, entry.rawVhostName(), key));
        }
    }

    private boolean isSurplus(String kind, VhostName vhost, Object... key) {
        return kinds.contains(kind) && !listed.contains(List.of(sectionOf(kind), vhost.value(), List.of(key)));
    }

    private boolean isSurplus(ExchangeDefinition exchange) {
        return DefinitionsExport.isExported(exchange)
                && !RuntimeObjects.includes(exchange)
                && isSurplus(
                        "exchanges", exchange.name().vhost(), exchange.name().value());
    }

    private boolean isNeeded(BindingDefinition binding) {
        List<Object> key = List.of(
                binding.source().value(),
                binding.destination().kind().name().toLowerCase(Locale.ROOT),
                binding.destination().name(),
                binding.bindingKey(),
                TopologyImportPlanner.exportedArguments(binding.arguments()));
        return listed.contains(List.of("bindings", binding.vhost().value(), key))
                || RuntimeObjects.includes(binding, image);
    }

    private void planSettings(VhostName vhost) {
        for (String name : before.policies(vhost).keySet()) {
            if (isSurplus("policies", vhost, name)) {
                add(describe("policy", name, vhost), new DefinitionChange.DeletePolicy(vhost, name), null);
            }
        }
        for (String name : before.operatorPolicies(vhost).keySet()) {
            if (isSurplus("operator_policies", vhost, "operator_policy", name)) {
                add(
                        describe("operator policy", name, vhost),
                        new DefinitionChange.DeleteOperatorPolicy(vhost, name),
                        null);
            }
        }
        for (ParameterDefinition parameter : before.parameters(vhost)) {
            if (isSurplus("parameters", vhost, parameter.component(), parameter.name())) {
                boolean isInternal =
                        parameter.value() instanceof Map<?, ?> value && Boolean.TRUE.equals(value.get("internal"));
                add(
                        describe("parameter", parameter.component() + "/" + parameter.name(), vhost),
                        new DefinitionChange.DeleteParameterIfEqual(parameter),
                        isInternal ? "it is internal" : null);
            }
        }
    }

    private void planQueues(VhostName vhost, QueuePruner queues) {
        List<QueueName> surplus = before.queues(vhost).values().stream()
                .filter(queue -> !RuntimeObjects.includes(queue))
                .map(QueueDefinition::name)
                .filter(queue -> isSurplus("queues", vhost, queue.value()))
                .toList();
        Map<String, String> used =
                queues.findUsed(vhost, surplus.stream().map(QueueName::value).toList());
        for (QueueName queue : surplus) {
            add(
                    describe("queue", queue.value(), vhost),
                    new DefinitionChange.DeleteQueue(queue),
                    used.get(queue.value()));
        }
    }

    private void planRouting(VhostName vhost) {
        Collection<ExchangeDefinition> exchanges = before.exchanges(vhost).values();
        for (ExchangeDefinition exchange : exchanges) {
            for (BindingDefinition binding : before.bindingsFrom(exchange.name())) {
                if (kinds.contains("bindings") && image.hasBinding(binding) && !isNeeded(binding)) {
                    String name = binding.source().value() + " -> "
                            + binding.destination().name();
                    add(describe("binding", name, vhost), new DefinitionChange.Unbind(binding), null);
                }
            }
        }
        for (ExchangeDefinition exchange : exchanges) {
            if (isSurplus(exchange) && image.exchange(exchange.name()) != null) {
                add(
                        describe("exchange", exchange.name().value(), vhost),
                        new DefinitionChange.DeleteExchange(exchange.name(), true),
                        image.bindingsFrom(exchange.name()).isEmpty() ? protection(exchange) : "it has bindings");
            }
        }
    }

    private void planPermissions(VhostName vhost) {
        for (PermissionDefinition permission : before.permissions(vhost)) {
            UserName user = permission.user();
            if (isSurplus("permissions", vhost, user.value())) {
                add(
                        describe("permission", user.value(), vhost),
                        new DefinitionChange.DeletePermission(user, vhost),
                        protection(user));
            }
        }
        for (TopicPermissionDefinition permission : before.topicPermissions(vhost)) {
            UserName user = permission.user();
            if (isSurplus("topic_permissions", vhost, user.value(), permission.exchange())) {
                add(
                        describe("topic permission", user.value() + " at " + permission.exchange(), vhost),
                        new DefinitionChange.DeleteTopicPermission(user, vhost, permission.exchange()),
                        protection(user));
            }
        }
    }

    private static @Nullable String protection(ExchangeDefinition exchange) {
        if (DelayQueue.isNeededBy(exchange)) {
            return "it may have delayed messages";
        }
        return exchange.isInternal() ? "it is internal" : null;
    }

    private @Nullable String protection(UserName user) {
        if (UserResource.isProtected(before.user(user)) || UserResource.isProtected(image.user(user))) {
            return "the user is protected";
        }
        return user.equals(caller) ? "it is your own" : null;
    }

    /** Plans a removal, unless there is a reason to keep the object or one that would be removed with it. */
    private void add(String description, DefinitionChange change, @Nullable String reasonToKeep) {
        DefinitionChange.AppliedChange applied = change.applyTo(image);
        String reason = reasonToKeep != null ? reasonToKeep : checkCascade(applied.delta());
        if (reason == null) {
            image = applied.image();
            removals.add(new Removal(description, change, applied.delta()));
        } else {
            kept.add(description + ": " + reason);
        }
    }

    private @Nullable String checkCascade(DefinitionsDelta delta) {
        for (ExchangeDefinition exchange : delta.exchangesDeleted()) {
            if (!isSurplus(exchange) || protection(exchange) != null) {
                return "the auto-delete exchange '" + exchange.name().value() + "' would be deleted with it";
            }
        }
        return delta.bindingsRemoved().stream().anyMatch(this::isNeeded)
                ? "a binding that must stay depends on it"
                : null;
    }

    private static String describe(String kind, String name, VhostName vhost) {
        return kind + " '" + name + "' in vhost '" + vhost + "'";
    }
}

package io.leveret.node.control.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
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
import io.leveret.node.control.view.RoutingGraph;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the removal of the objects that a definitions file lacks, in the vhosts that it names. Whatever stays also keeps
 * its {@linkplain KeptRoutes routes} and {@linkplain KeptPolicies policies}. Not thread-safe.
 */
final class PrunePlanner {
    private final DefinitionsFile file;
    private final FileIndex index;
    private final DefinitionsImage before;

    /** The definitions after the import, which also has the defaults of new vhosts. */
    private final DefinitionsImage imported;

    private final Set<String> kinds;
    private final @Nullable UserName caller;

    private final List<Removal> removals = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();
    private DefinitionsImage image;

    /** A change that removes the described object, with everything that it is planned to remove along with it. */
    record Removal(String description, DefinitionChange change, DefinitionsDelta delta) {}

    /** @param kinds the comma-separated kinds to prune, which may be empty */
    PrunePlanner(DefinitionsFile file, DefinitionsImport additions, String kinds, @Nullable UserName caller) {
        this.file = file;
        this.before = additions.cluster().definitions();
        this.index = new FileIndex(file);
        this.imported = additions.result();
        this.image = imported;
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

    /** Describes the differences between the file and the {@link #result} that are not {@linkplain #kept kept} by pruning. */
    List<String> unmanaged() {
        return new UnmanagedObjects(file, index, image, kinds).describe();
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
        Set<String> named = file.namedVhosts();
        for (VhostName vhost : imported.vhosts().keySet()) {
            if (named.contains(vhost.value())) {
                planSettingsAndTopology(vhost, queues);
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
        String section = FileIndex.sectionOf(kind);
        if (!file.hasSection(section)) {
            throw ControlApiException.badRequest("cannot prune " + kind + ", because the file has no list '" + section
                    + "' that applies. To remove all, add an empty one");
        }
    }

    private boolean isSurplus(String kind, VhostName vhost, Object... key) {
        return kinds.contains(kind) && !index.has(kind, vhost, key);
    }

    private boolean isSurplus(ExchangeDefinition exchange) {
        String name = exchange.name().value();
        return DefinitionsExport.isExported(name)
                && !RuntimeObjects.includes(exchange)
                && isSurplus("exchanges", exchange.name().vhost(), name);
    }

    private void planSettingsAndTopology(VhostName vhost, QueuePruner pruner) {
        List<String> unlisted = imported.queues(vhost).values().stream()
                .filter(queue -> !RuntimeObjects.includes(queue))
                .map(queue -> queue.name().value())
                .filter(queue -> !index.has("queues", vhost, queue))
                .toList();
        List<String> surplus = kinds.contains("queues") ? unlisted : List.of();
        if (Stream.of("queues", "bindings", "exchanges").noneMatch(kinds::contains)) {
            planSettings(vhost, new KeptPolicies(index, imported, vhost, kinds));
            return;
        }
        Map<String, String> staying = new HashMap<>(pruner.findUsed(vhost, surplus));
        KeptPolicies policies;
        KeptRoutes routes;
        do {
            policies = new KeptPolicies(index, imported, vhost, kinds);
            do {
                routes = new KeptRoutes(index, imported, vhost, policies.matcher());
                unlisted.stream()
                        .filter(queue -> surplus.isEmpty() || staying.containsKey(queue))
                        .forEach(routes::addQueue);
            } while (policies.releaseUnused(routes));
        } while (addUndeletableQueues(vhost, surplus, routes, staying));

        planSettings(vhost, policies);
        for (String queue : surplus) {
            add(
                    describe("queue", queue, vhost),
                    new DefinitionChange.DeleteQueue(new QueueName(vhost, queue)),
                    staying.containsKey(queue) ? staying.get(queue) : routes.reasonFor(RoutingGraph.queue(queue)));
        }
        planBindings(vhost, routes);
        planExchanges(vhost, routes);
    }

    /** Adds the queues whose deletion would take along something that must stay. Returns whether there were any. */
    private boolean addUndeletableQueues(
            VhostName vhost, List<String> surplus, KeptRoutes routes, Map<String, String> staying) {
        int count = staying.size();
        DefinitionsImage trial = image;
        for (String queue : surplus) {
            if (!staying.containsKey(queue) && routes.reasonFor(RoutingGraph.queue(queue)) == null) {
                var applied = new DefinitionChange.DeleteQueue(new QueueName(vhost, queue)).applyTo(trial);
                String reason = checkCascade(applied.delta(), routes);
                if (reason == null) {
                    trial = applied.image();
                } else {
                    staying.put(queue, reason);
                }
            }
        }
        return staying.size() > count;
    }

    private void planSettings(VhostName vhost, KeptPolicies policies) {
        for (String name : imported.policies(vhost).keySet()) {
            if (isSurplus("policies", vhost, name)) {
                add(
                        describe("policy", name, vhost),
                        new DefinitionChange.DeletePolicy(vhost, name),
                        policies.reasonFor("policies", name));
            }
        }
        for (String name : imported.operatorPolicies(vhost).keySet()) {
            if (isSurplus("operator_policies", vhost, name)) {
                add(
                        describe("operator policy", name, vhost),
                        new DefinitionChange.DeleteOperatorPolicy(vhost, name),
                        policies.reasonFor("operator_policies", name));
            }
        }
        for (ParameterDefinition parameter : imported.parameters(vhost)) {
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

    private void planBindings(VhostName vhost, KeptRoutes routes) {
        if (!kinds.contains("bindings")) {
            return;
        }
        for (ExchangeDefinition exchange : imported.exchanges(vhost).values()) {
            for (BindingDefinition binding : imported.bindingsFrom(exchange.name())) {
                if (image.hasBinding(binding) && !index.has(binding) && !index.isTemporary(binding, imported)) {
                    removeOrKeep(
                            describe("binding", FileIndex.nameOf(binding), vhost),
                            new DefinitionChange.Unbind(binding),
                            reasonToKeep(binding, routes),
                            routes);
                }
            }
        }
    }

    private @Nullable String reasonToKeep(BindingDefinition binding, KeptRoutes routes) {
        Destination destination = binding.destination();
        QueueDefinition queue = destination.kind() == Kind.QUEUE
                ? imported.queues(binding.vhost()).get(destination.name())
                : null;
        return queue != null && RuntimeObjects.includes(queue) ? "its queue is temporary" : routes.reasonFor(binding);
    }

    /** Removes the exchanges from the last of a chain to the first, because each takes the bindings to it along. */
    private void planExchanges(VhostName vhost, KeptRoutes routes) {
        Map<ExchangeName, String> reasons = new LinkedHashMap<>();
        Deque<ExchangeName> pending = imported.exchanges(vhost).values().stream()
                .map(ExchangeDefinition::name)
                .collect(Collectors.toCollection(ArrayDeque::new));
        while (!pending.isEmpty()) {
            ExchangeName name = pending.remove();
            ExchangeDefinition exchange = image.exchange(name);
            if (exchange != null && isSurplus(exchange)) {
                var deletion = new DefinitionChange.DeleteExchange(name, true);
                DefinitionChange.AppliedChange applied = deletion.applyTo(image);
                String reason = reasonToKeep(exchange, routes);
                reason = reason != null ? reason : checkCascade(applied.delta(), routes);
                if (reason == null) {
                    remove(describe("exchange", name.value(), vhost), deletion, applied);
                    applied.delta().bindingsRemoved().forEach(binding -> pending.add(binding.source()));
                } else {
                    reasons.put(name, reason);
                }
            }
        }
        reasons.forEach((name, reason) -> {
            if (image.exchange(name) != null) {
                kept.add(describe("exchange", name.value(), vhost) + ": " + reason);
            }
        });
    }

    private @Nullable String reasonToKeep(ExchangeDefinition exchange, KeptRoutes routes) {
        String reason = protection(exchange, routes);
        return reason != null || image.bindingsFrom(exchange.name()).isEmpty() ? reason : "it has bindings";
    }

    private void planPermissions(VhostName vhost) {
        for (PermissionDefinition permission : imported.permissions(vhost)) {
            UserName user = permission.user();
            if (isSurplus("permissions", vhost, user.value())) {
                add(
                        describe("permission", user.value(), vhost),
                        new DefinitionChange.DeletePermission(user, vhost),
                        protection(user));
            }
        }
        for (TopicPermissionDefinition permission : imported.topicPermissions(vhost)) {
            UserName user = permission.user();
            if (isSurplus("topic_permissions", vhost, user.value(), permission.exchange())) {
                add(
                        describe("topic permission", user.value() + " at " + permission.exchange(), vhost),
                        new DefinitionChange.DeleteTopicPermission(user, vhost, permission.exchange()),
                        protection(user));
            }
        }
    }

    private static @Nullable String protection(ExchangeDefinition exchange, KeptRoutes routes) {
        if (DelayQueue.isNeededBy(exchange)) {
            return "it may have delayed messages";
        }
        return exchange.isInternal()
                ? "it is internal"
                : routes.reasonFor(RoutingGraph.exchange(exchange.name().value()));
    }

    private @Nullable String protection(UserName user) {
        if (UserResource.isProtected(before.user(user)) || UserResource.isProtected(image.user(user))) {
            return "the user is protected";
        }
        return user.equals(caller) ? "it is your own" : null;
    }

    /** Plans a removal that takes nothing along, unless there is a reason to keep the object. */
    private void add(String description, DefinitionChange change, @Nullable String reasonToKeep) {
        if (reasonToKeep == null) {
            remove(description, change, change.applyTo(image));
        } else {
            kept.add(description + ": " + reasonToKeep);
        }
    }

    /** Like {@link #add}, but also keeps the object if one that must stay would go with it. */
    private void removeOrKeep(
            String description, DefinitionChange change, @Nullable String reasonToKeep, KeptRoutes routes) {
        String reason = reasonToKeep != null
                ? reasonToKeep
                : checkCascade(change.applyTo(image).delta(), routes);
        add(description, change, reason);
    }

    private void remove(String description, DefinitionChange change, DefinitionChange.AppliedChange applied) {
        image = applied.image();
        removals.add(new Removal(description, change, applied.delta()));
    }

    private @Nullable String checkCascade(DefinitionsDelta delta, KeptRoutes routes) {
        for (ExchangeDefinition exchange : delta.exchangesDeleted()) {
            if (!isSurplus(exchange) || protection(exchange, routes) != null) {
                return "the auto-delete exchange '" + exchange.name().value() + "' would be deleted with it";
            }
        }
        return delta.bindingsRemoved().stream()
                        .anyMatch(binding -> index.has(binding) || reasonToKeep(binding, routes) != null)
                ? "a binding that must stay depends on it"
                : null;
    }

    private static String describe(String kind, String name, VhostName vhost) {
        return kind + " '" + name + "' in vhost '" + vhost + "'";
    }
}

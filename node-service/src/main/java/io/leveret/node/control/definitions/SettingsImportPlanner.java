package io.leveret.node.control.definitions;

import static io.leveret.model.definition.ParameterDefinition.OPERATOR_POLICY;
import static io.leveret.model.definition.ParameterDefinition.VHOST_LIMITS;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyValues;
import io.leveret.node.bridge.shovel.ShovelReader;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.QueueLimit;
import io.leveret.node.broker.definitions.ReservedNames;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.resource.broker.PolicyResource;
import io.leveret.node.control.resource.broker.RuntimeParameters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Plans the changes that import the runtime parameters and policies of a definitions file. Not thread-safe. */
final class SettingsImportPlanner {
    private static final String VALUE = "value";
    private static final String AUTHOR = "author";
    private static final String EXTERNAL_AUTHOR = "external_author";

    private final DefinitionsFile file;
    private final ImportPlan plan;
    private final FeatureFlags flags;
    private final Map<VhostName, Object> limitParameters = new HashMap<>();
    private final List<Runnable> deferredLimits = new ArrayList<>();

    SettingsImportPlanner(DefinitionsFile file, ImportPlan plan, FeatureFlags flags) {
        this.flags = flags;
        this.file = file;
        this.plan = plan;
    }

    /** Plans parameters and policies. They are planned before queues, whose limits and notes depend on them. */
    void planBeforeQueues() {
        plan.planLastWins(file.entries("global_parameters"), this::planGlobalParameter);
        plan.planLastWins(parameters(false), this::planParameter);
        plan.planEach(file.entries("vhosts"), this::planVhostLimits);
        plan.planLastWins(file.entries("policies"), this::planPolicy);
    }

    /** Plans the limits that could block the file's queues, and shovels, whose notes depend on the queues. */
    void planAfterQueues() {
        deferredLimits.forEach(Runnable::run);
        plan.planLastWins(parameters(true), this::planShovel);
    }

    private List<ImportEntry> parameters(boolean isShovel) {
        return file.entries("parameters").stream()
                .filter(entry -> entry.optionalString("component").equals(ShovelReader.COMPONENT) == isShovel)
                .toList();
    }

    private void planGlobalParameter(ImportEntry entry) {
        String name = entry.addressableName();
        if (ReservedNames.isReservedGlobal(name)) {
            entry.skip("each cluster keeps its own feature flags and migration");
        } else {
            Object value = Json.toValue(entry.json().path(VALUE));
            plan.add(entry, new DefinitionChange.PutGlobalParameter(name, Objects.requireNonNullElse(value, "")));
        }
    }

    private void planPolicy(ImportEntry entry) {
        PolicyDefinition policy =
                PolicyResource.parse(plan.requireVhost(entry), entry.addressableName(), entry.json(), false);
        policy = withStoredSpelling(policy, plan.image().policies(policy.vhost()));
        checkKeysSupported(policy);
        plan.add(entry, new DefinitionChange.PutPolicy(policy));
    }

    /** Keeps each stored value that means the same as the file's, so that {@code "true"} for {@code true} is no change. */
    private PolicyDefinition withStoredSpelling(PolicyDefinition policy, Map<String, PolicyDefinition> stored) {
        PolicyDefinition current = stored.get(policy.name());
        if (current == null || !file.isForPlan()) {
            return policy;
        }
        Map<String, Object> keys = new LinkedHashMap<>(policy.definition());
        current.definition()
                .forEach((key, old) -> keys.computeIfPresent(
                        key,
                        (name, value) ->
                                PolicyValues.areEquivalent(Map.of(key, old), Map.of(key, value)) ? old : value));
        return new PolicyDefinition(
                policy.vhost(), policy.name(), policy.pattern(), policy.applyTo(), policy.priority(), keys);
    }

    private void planParameter(ImportEntry entry) {
        VhostName vhost = plan.requireVhost(entry);
        String component = entry.requiredString("component");
        if (!RuntimeParameters.isAccepted(component)) {
            entry.skip("Leveret does not have the plugin for the component '" + component + "'");
            return;
        }
        ParameterDefinition parameter = readParameter(entry, vhost, component);
        if (ShovelReader.needsFeatureFlag(parameter)) {
            requireFeature(Feature.LOCAL_SHOVELS, "a shovel with settings of RabbitMQ 4");
        }
        if (component.equals(OPERATOR_POLICY)) {
            PolicyDefinition policy = withStoredSpelling(
                    RuntimeParameters.asPolicy(parameter), plan.image().operatorPolicies(vhost));
            checkKeysSupported(policy);
            plan.add(entry, new DefinitionChange.PutOperatorPolicy(policy));
            return;
        }
        if (component.equals(VHOST_LIMITS)) {
            limitParameters.put(vhost, parameter.value());
            planLimits(entry, parameter, plan::add);
        } else {
            plan.add(entry, RuntimeParameters.putChange(parameter));
        }
        RuntimeParameters.warnings(parameter).forEach(entry::addDifference);
        Creator author = parameter.creator();
        if (author != null && author.hasInternalRights() && plan.image().user(author.name()) == null) {
            entry.addNote("it has no permissions, because its author '" + author + "' is not a user here");
        }
    }

    private ParameterDefinition readParameter(ImportEntry entry, VhostName vhost, String component) {
        String name = entry.addressableName();
        JsonNode value = entry.json().path(VALUE);
        if (component.equals(OPERATOR_POLICY) || component.equals(VHOST_LIMITS)) {
            return RuntimeParameters.parse(vhost, component, name, asObject(value), null);
        }
        Creator author = resolveAuthor(entry, plan.image().parameter(vhost, component, name));
        return RuntimeParameters.parse(vhost, component, name, value, author);
    }

    /** Does not insist on the flag, because a new cluster loads its definitions before it has enabled any. */
    private void checkKeysSupported(PolicyDefinition policy) {
        Feature.requiredBy(policy).stream()
                .filter(flags::isUnsupported)
                .forEach(feature -> requireFeature(
                        feature, "a policy with " + feature.flag().replace('_', ' ')));
    }

    private void requireFeature(Feature feature, String subject) {
        if (!plan.image().isEnabled(feature)) {
            throw new IllegalArgumentException(
                    subject + " needs the feature flag " + feature.flag() + ". Upgrade all nodes first");
        }
    }

    /**
     * Returns the user whose permissions an imported parameter (such as a shovel) runs with, so that importing never
     * widens them. Returns null, meaning full operator access, for a new parameter that names no author.
     */
    private @Nullable Creator resolveAuthor(ImportEntry entry, @Nullable ParameterDefinition current) {
        if (entry.json().hasNonNull(EXTERNAL_AUTHOR)) {
            return externalAuthor(entry.json().path(EXTERNAL_AUTHOR));
        }
        if (entry.json().hasNonNull(AUTHOR)) {
            return new Creator(new UserName(entry.requiredString(AUTHOR)));
        }
        if (current == null || current.creator() == null) {
            return null;
        }
        entry.keep(OmittedField.AUTHOR);
        return current.creator();
    }

    private Creator externalAuthor(JsonNode author) {
        requireFeature(Feature.EXTERNAL_AUTHORS, EXTERNAL_AUTHOR);
        if (!author.path("backend").isString() || !author.path("name").isString()) {
            throw new IllegalArgumentException(EXTERNAL_AUTHOR + " needs a name and a backend");
        }
        Creator.Grant grant = new Creator.Grant(
                author.path("backend").asString(), toStrings(author.path("tags")), toStrings(author.path("scopes")));
        return new Creator(new UserName(author.path("name").asString()), grant);
    }

    private static List<String> toStrings(JsonNode list) {
        return list.values().stream().map(element -> element.asString("")).toList();
    }

    /** Plans the "limits" field of a vhost entry, unless the file also has a vhost-limits parameter for that vhost. */
    private void planVhostLimits(ImportEntry entry) {
        VhostName vhost = new VhostName(entry.addressableName());
        JsonNode limits = asObject(entry.json().path("limits"));
        Object parameter = limitParameters.get(vhost);
        if (limits.isEmpty()) {
            if (!limits.asString("").isEmpty()) {
                entry.addNote("limits is ignored, because it is not a JSON object");
            }
        } else if (parameter != null) {
            if (!parameter.equals(Json.toValue(limits))) {
                entry.addNote("limits is ignored, because the file's vhost-limits parameter differs from it");
            }
        } else {
            planLimits(entry, RuntimeParameters.parse(vhost, VHOST_LIMITS, "limits", limits, null), plan::addUpdate);
        }
    }

    /** A new or lower queue limit follows the queues, because the exported vhost may have had more than it allows. */
    private void planLimits(
            ImportEntry entry, ParameterDefinition limits, BiConsumer<ImportEntry, DefinitionChange> planner) {
        Runnable step = () -> planner.accept(entry, RuntimeParameters.putChange(limits));
        ParameterDefinition current = plan.image().parameter(limits.vhost(), VHOST_LIMITS, limits.name());
        if (QueueLimit.of(limits) < QueueLimit.of(current)) {
            deferredLimits.add(step);
        } else {
            step.run();
        }
    }

    private void planShovel(ImportEntry entry) {
        JsonNode value = entry.json().path(VALUE);
        if (Stream.of("src-protocol", "dest-protocol")
                .anyMatch(key -> value.path(key).asString("").equals("amqp10"))) {
            entry.skip("Leveret does not support AMQP 1.0 shovels");
        } else {
            planParameter(entry);
        }
    }

    /** Converts [key, value] pairs, as some RabbitMQ versions export them, to an object. Returns other JSON as is. */
    static JsonNode asObject(JsonNode value) {
        if (!value.isArray()
                || !value.values().stream()
                        .allMatch(pair -> pair.size() == 2 && pair.path(0).isString())) {
            return value;
        }
        ObjectNode object = Json.MAPPER.createObjectNode();
        value.forEach(pair -> object.set(pair.path(0).stringValue(), asObject(pair.path(1))));
        return object;
    }
}

package io.leveret.node.broker.event;

import io.leveret.model.PasswordRedactor;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Creates the events for vhosts, policies and parameters. */
final class SettingEvents {
    private static final String GLOBAL = "global";
    private static final String OPERATOR_POLICY = "operator_policy";
    private static final String VHOST_LIMITS = "vhost-limits";

    private final EventCollector events;
    private final DefinitionsImage before;
    private final DefinitionsImage after;

    SettingEvents(EventCollector events, DefinitionsImage before, DefinitionsImage after) {
        this.events = events;
        this.before = before;
        this.after = after;
    }

    /** Adds the events for created and updated vhosts. */
    void addVhostEvents(DefinitionsDelta delta) {
        for (VhostName vhost : delta.vhostsCreated()) {
            events.add("vhost.created", fields(vhost));
        }
        // The delta does not list updated vhosts, so compare the old and new definitions.
        if (delta.hasParameters() || !before.vhosts().equals(after.vhosts())) {
            for (VhostDefinition vhost : after.vhosts().values()) {
                VhostDefinition previous = before.vhost(vhost.name());
                boolean isUnchanged = vhost.equals(previous)
                        && before.vhostSettings(vhost.name()).equals(after.vhostSettings(vhost.name()));
                if (previous != null && !isUnchanged) {
                    events.add("vhost.updated", fields(vhost.name()));
                }
            }
        }
    }

    private Map<String, Object> fields(VhostName name) {
        VhostDefinition vhost = after.vhost(name);
        VhostSettings settings = after.vhostSettings(name);
        String queueType = settings.defaultQueueType();
        return Map.of(
                "name", name.value(),
                "description", vhost == null ? "" : vhost.description(),
                "tags", vhost == null ? List.of() : vhost.tags(),
                "tracing", settings.isTraced(),
                "default_queue_type", queueType == null ? "undefined" : queueType);
    }

    void addPolicyEvents(Set<VhostName> changedVhosts) {
        for (VhostName vhost : changedVhosts) {
            EventCollector.compare(
                    before.policies(vhost).values(),
                    after.policies(vhost).values(),
                    PolicyDefinition::name,
                    (previous, policy) -> events.add("policy.set", fields(policy)),
                    policy -> events.add("policy.cleared", idFields(policy.name(), vhost)));
            EventCollector.compare(
                    before.operatorPolicies(vhost).values(),
                    after.operatorPolicies(vhost).values(),
                    PolicyDefinition::name,
                    (previous, policy) -> {
                        events.add(
                                "parameter.set",
                                paramFields(vhost, OPERATOR_POLICY, policy.name(), policyBody(policy)));
                        events.add("policy.set", fields(policy));
                    },
                    policy -> {
                        events.add("parameter.cleared", paramFields(vhost, OPERATOR_POLICY, policy.name(), null));
                        events.add("operator.policy.cleared", idFields(policy.name(), vhost));
                    });
        }
    }

    private static Map<String, Object> idFields(String name, VhostName vhost) {
        return Map.of("name", name, "vhost", vhost.value());
    }

    private static Map<String, Object> fields(PolicyDefinition policy) {
        Map<String, Object> fields = new HashMap<>(policyBody(policy));
        fields.putAll(idFields(policy.name(), policy.vhost()));
        return fields;
    }

    private static Map<String, Object> policyBody(PolicyDefinition policy) {
        return Map.of(
                "pattern", policy.pattern(),
                "apply-to", policy.applyTo().word(),
                "priority", (long) policy.priority(),
                "definition", policy.definition());
    }

    void addParameterEvents() {
        Set<VhostName> vhosts = new TreeSet<>(before.vhosts().keySet());
        vhosts.addAll(after.vhosts().keySet());
        for (VhostName vhost : vhosts) {
            EventCollector.compare(
                    before.parameters(vhost),
                    after.parameters(vhost),
                    param -> List.of(param.component(), param.name()),
                    (previous, param) -> addParameterSet(param),
                    this::addParameterCleared);
        }
        EventCollector.compare(
                before.globalParameters().entrySet(),
                after.globalParameters().entrySet(),
                Map.Entry::getKey,
                (previous, entry) ->
                        events.add("parameter.set", paramFields(null, GLOBAL, entry.getKey(), entry.getValue())),
                entry -> events.add("parameter.cleared", paramFields(null, GLOBAL, entry.getKey(), null)));
    }

    private void addParameterSet(ParameterDefinition param) {
        events.add("parameter.set", paramFields(param.vhost(), param.component(), param.name(), param.value()));
        if (param.component().equals(VHOST_LIMITS) && param.value() instanceof Map<?, ?> limits) {
            Map<String, Object> fields = new HashMap<>(idFields(param.name(), param.vhost()));
            limits.forEach((limit, value) -> fields.put(String.valueOf(limit), value));
            events.add("vhost.limits.set", fields);
        }
    }

    private void addParameterCleared(ParameterDefinition param) {
        events.add("parameter.cleared", paramFields(param.vhost(), param.component(), param.name(), null));
        if (param.component().equals(VHOST_LIMITS)) {
            events.add("vhost.limits.cleared", idFields(param.name(), param.vhost()));
        }
    }

    private static Map<String, Object> paramFields(
            @Nullable VhostName vhost, String component, String name, @Nullable Object value) {
        Map<String, Object> fields = new HashMap<>(Map.of("component", component, "name", name));
        if (vhost != null) {
            fields.put("vhost", vhost.value());
        }
        Object redacted = PasswordRedactor.HIDDEN.redactValue(value);
        if (redacted != null) {
            fields.put("value", redacted);
        }
        return fields;
    }
}

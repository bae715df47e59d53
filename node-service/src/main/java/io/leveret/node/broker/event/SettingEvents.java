package io.leveret.node.broker.event;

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

/** The events of vhosts, policies and parameters. */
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

    /** New and changed vhosts. */
    void ofVhosts(DefinitionsDelta delta) {
        for (VhostName each : delta.vhostsCreated()) {
            events.add("vhost.created", fields(each));
        }
        // A delta does not list changed vhosts.
        if (delta.equals(DefinitionsDelta.NONE) || delta.hasParameters()) {
            for (VhostDefinition each : after.vhosts().values()) {
                VhostDefinition was = before.vhost(each.name());
                boolean isSame =
                        each.equals(was) && before.vhostSettings(each.name()).equals(after.vhostSettings(each.name()));
                if (was != null && !isSame) {
                    events.add("vhost.updated", fields(each.name()));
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

    void ofPolicies(Set<VhostName> changed) {
        for (VhostName vhost : changed) {
            EventCollector.compare(
                    before.policies(vhost).values(),
                    after.policies(vhost).values(),
                    PolicyDefinition::name,
                    (earlier, each) -> events.add("policy.set", fields(each)),
                    each -> events.add("policy.cleared", named(each.name(), vhost)));
            EventCollector.compare(
                    before.operatorPolicies(vhost).values(),
                    after.operatorPolicies(vhost).values(),
                    PolicyDefinition::name,
                    (earlier, each) -> {
                        events.add("parameter.set", parameter(vhost, OPERATOR_POLICY, each.name(), content(each)));
                        events.add("policy.set", fields(each));
                    },
                    each -> {
                        events.add("parameter.cleared", parameter(vhost, OPERATOR_POLICY, each.name(), null));
                        events.add("operator.policy.cleared", named(each.name(), vhost));
                    });
        }
    }

    private static Map<String, Object> named(String name, VhostName vhost) {
        return Map.of("name", name, "vhost", vhost.value());
    }

    private static Map<String, Object> fields(PolicyDefinition policy) {
        Map<String, Object> fields = new HashMap<>(content(policy));
        fields.putAll(named(policy.name(), policy.vhost()));
        return fields;
    }

    private static Map<String, Object> content(PolicyDefinition policy) {
        return Map.of(
                "pattern", policy.pattern(),
                "apply-to", policy.applyTo().word(),
                "priority", (long) policy.priority(),
                "definition", policy.definition());
    }

    /** Parameters of vhosts and of the cluster.  */
    void ofParameters() {
        Set<VhostName> vhosts = new TreeSet<>(before.vhosts().keySet());
        vhosts.addAll(after.vhosts().keySet());
        for (VhostName vhost : vhosts) {
            EventCollector.compare(
                    before.parameters(vhost),
                    after.parameters(vhost),
                    each -> List.of(each.component(), each.name()),
                    (earlier, each) -> set(each),
                    this::cleared);
        }
        EventCollector.compare(
                before.globalParameters().entrySet(),
                after.globalParameters().entrySet(),
                Map.Entry::getKey,
                (earlier, each) -> events.add("parameter.set", parameter(null, GLOBAL, each.getKey(), each.getValue())),
                each -> events.add("parameter.cleared", parameter(null, GLOBAL, each.getKey(), null)));
    }

    private void set(ParameterDefinition each) {
        events.add("parameter.set", parameter(each.vhost(), each.component(), each.name(), each.value()));
        if (each.component().equals(VHOST_LIMITS) && each.value() instanceof Map<?, ?> limits) {
            Map<String, Object> fields = new HashMap<>(named(each.name(), each.vhost()));
            limits.forEach((limit, value) -> fields.put(String.valueOf(limit), value));
            events.add("vhost.limits.set", fields);
        }
    }

    private void cleared(ParameterDefinition each) {
        events.add("parameter.cleared", parameter(each.vhost(), each.component(), each.name(), null));
        if (each.component().equals(VHOST_LIMITS)) {
            events.add("vhost.limits.cleared", named(each.name(), each.vhost()));
        }
    }

    private static Map<String, Object> parameter(
            @Nullable VhostName vhost, String component, String name, @Nullable Object value) {
        Map<String, Object> fields = new HashMap<>(Map.of("component", component, "name", name));
        if (vhost != null) {
            fields.put("vhost", vhost.value());
        }
        Object shown = ParameterRedactor.hiddenIn(value);
        if (shown != null) {
            fields.put("value", shown);
        }
        return fields;
    }
}

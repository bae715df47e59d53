package io.leveret.node.broker.definitions;

import static io.leveret.node.broker.definitions.ImageEdit.inVhost;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteParameter;
import io.leveret.node.broker.definitions.DefinitionChange.PutGlobalParameter;
import io.leveret.node.broker.definitions.DefinitionsImage.ParameterKey;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Validates and applies changes to policies, parameters and the internal state. */
final class SettingRules {
    private SettingRules() {}

    static Outcome putPolicy(ImageEdit edit, PolicyDefinition policy) {
        PolicyDefinition current = inVhost(edit.policies, policy.vhost()).get(policy.name());
        if (!edit.vhosts.containsKey(policy.vhost())) {
            return AccessRules.vhostNotFound(policy.vhost());
        }
        if (policy.equals(current)) {
            return Outcome.UNCHANGED;
        }
        edit.policies = ImageEdit.plus(edit.policies, policy.vhost(), policy.name(), policy);
        edit.policiesChanged.add(policy.vhost());
        return current == null ? Outcome.CREATED : Outcome.UPDATED;
    }

    static Outcome deletePolicy(ImageEdit edit, VhostName vhost, String name) {
        if (!inVhost(edit.policies, vhost).containsKey(name)) {
            return notFound("policy", vhost, name);
        }
        edit.policies = ImageEdit.minus(edit.policies, vhost, name);
        edit.policiesChanged.add(vhost);
        return Outcome.DELETED;
    }

    static Outcome putOperatorPolicy(ImageEdit edit, PolicyDefinition policy) {
        PolicyDefinition current =
                inVhost(edit.operatorPolicies, policy.vhost()).get(policy.name());
        if (!edit.vhosts.containsKey(policy.vhost())) {
            return AccessRules.vhostNotFound(policy.vhost());
        }
        if (policy.equals(current)) {
            return Outcome.UNCHANGED;
        }
        edit.operatorPolicies = ImageEdit.plus(edit.operatorPolicies, policy.vhost(), policy.name(), policy);
        edit.policiesChanged.add(policy.vhost());
        return current == null ? Outcome.CREATED : Outcome.UPDATED;
    }

    static Outcome deleteOperatorPolicy(ImageEdit edit, VhostName vhost, String name) {
        if (!inVhost(edit.operatorPolicies, vhost).containsKey(name)) {
            return notFound("operator policy", vhost, name);
        }
        edit.operatorPolicies = ImageEdit.minus(edit.operatorPolicies, vhost, name);
        edit.policiesChanged.add(vhost);
        return Outcome.DELETED;
    }

    static Outcome replacePolicies(ImageEdit edit, DefinitionChange.ReplacePolicies change) {
        DefinitionsImage image = edit.image();
        for (PolicyReplacement replacement : change.replacements()) {
            PolicyDefinition policy = replacement.policy();
            if (image.vhost(policy.vhost()) == null) {
                return AccessRules.vhostNotFound(policy.vhost());
            }
            if (!replacement.isAppliedIn(image)
                    && !Objects.equals(replacement.before(), replacement.currentIn(image))) {
                return Outcome.refused(
                        RefusalKind.PRECONDITION_FAILED,
                        "policy '" + policy.name() + "' in vhost '" + policy.vhost() + "' has changed meanwhile");
            }
        }
        change.steps().forEach(step -> step.perform(edit));
        return edit.policiesChanged.isEmpty() ? Outcome.UNCHANGED : Outcome.UPDATED;
    }

    static Outcome putParameter(ImageEdit edit, ParameterDefinition parameter) {
        ParameterKey key = new ParameterKey(parameter.component(), parameter.name());
        ParameterDefinition current =
                inVhost(edit.parameters, parameter.vhost()).get(key);
        if (!edit.vhosts.containsKey(parameter.vhost())) {
            return AccessRules.vhostNotFound(parameter.vhost());
        }
        if (parameter.equals(current)) {
            return Outcome.UNCHANGED;
        }
        edit.parameters = ImageEdit.plus(edit.parameters, parameter.vhost(), key, parameter);
        edit.parametersChanged = true;
        return current == null ? Outcome.CREATED : Outcome.UPDATED;
    }

    static boolean hasParameter(ImageEdit edit, ParameterDefinition parameter) {
        ParameterKey key = new ParameterKey(parameter.component(), parameter.name());
        return parameter.equals(inVhost(edit.parameters, parameter.vhost()).get(key));
    }

    static Outcome deleteParameter(ImageEdit edit, DeleteParameter change) {
        ParameterKey key = new ParameterKey(change.component(), change.name());
        if (!inVhost(edit.parameters, change.vhost()).containsKey(key)) {
            return notFound("parameter of component '" + change.component() + "'", change.vhost(), change.name());
        }
        edit.parameters = ImageEdit.minus(edit.parameters, change.vhost(), key);
        edit.parametersChanged = true;
        return Outcome.DELETED;
    }

    static Outcome putGlobalParameter(ImageEdit edit, PutGlobalParameter change) {
        Object current = edit.globalParameters.get(change.name());
        if (change.value().equals(current)) {
            return Outcome.UNCHANGED;
        }
        edit.globalParameters = edit.globalParameters.plus(change.name(), change.value());
        edit.parametersChanged = true;
        return current == null ? Outcome.CREATED : Outcome.UPDATED;
    }

    static Outcome deleteGlobalParameter(ImageEdit edit, String name) {
        if (!edit.globalParameters.containsKey(name)) {
            return Outcome.refused(RefusalKind.NOT_FOUND, "no global parameter '" + name + "'");
        }
        edit.globalParameters = edit.globalParameters.minus(name);
        edit.parametersChanged = true;
        return Outcome.DELETED;
    }

    /**
     * Updates one {@link InternalState} value. Older releases apply the same log entry as a parameter change, so the
     * outcome must match theirs.
     */
    static <T> Outcome setInternal(ImageEdit edit, @Nullable T current, @Nullable T desired, InternalState newState) {
        if (Objects.equals(current, desired)) {
            return desired == null ? Outcome.refused(RefusalKind.NOT_FOUND, "it is not set") : Outcome.UNCHANGED;
        }
        if (SessionMirroringRules.isEnabled(edit.internal) != SessionMirroringRules.isEnabled(newState)) {
            // Listeners see this as a policy change, because it has the same effects.
            edit.policiesChanged.addAll(edit.vhosts.keySet());
        }
        edit.internal = newState;
        edit.parametersChanged = true;
        return desired == null ? Outcome.DELETED : current == null ? Outcome.CREATED : Outcome.UPDATED;
    }

    private static Outcome notFound(String objectKind, VhostName vhost, String name) {
        return Outcome.refused(RefusalKind.NOT_FOUND, "no " + objectKind + " '" + name + "' in vhost '" + vhost + "'");
    }
}

package io.leveret.node.control.resource.broker;

import static io.leveret.model.definition.ParameterDefinition.OPERATOR_POLICY;
import static io.leveret.model.definition.ParameterDefinition.VHOST_LIMITS;

import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.IneffectiveSettings;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyValidation;
import io.leveret.node.bridge.federation.UpstreamReader;
import io.leveret.node.bridge.shovel.ShovelReader;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.resource.Limits;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The components of runtime parameters, and how each is validated and stored, for the API, the CLI and imports alike.
 * As in RabbitMQ, operator policies are also parameters, but policies are not. Deterministic.
 */
public final class RuntimeParameters {
    static final String POLICY = "policy";

    private static final Set<String> EFFECTIVE_COMPONENTS =
            Set.of(ShovelReader.COMPONENT, UpstreamReader.UPSTREAM, UpstreamReader.SET, VHOST_LIMITS, OPERATOR_POLICY);

    private RuntimeParameters() {}

    public static boolean isAccepted(String component) {
        return EFFECTIVE_COMPONENTS.contains(component)
                || IneffectiveSettings.checkComponent(component).isPresent();
    }

    /** Validates a runtime parameter and returns its definition. {@code creator} is null if it is set from the CLI. */
    public static ParameterDefinition parse(
            VhostName vhost, String component, String name, JsonNode value, @Nullable Creator creator) {
        if (component.equals(POLICY)) {
            throw ControlApiException.badRequest("policies may not be set using this method");
        } else if (!isAccepted(component)) {
            throw invalid("component " + component + " not found");
        } else if (component.equals(OPERATOR_POLICY)) {
            return asParameter(PolicyResource.parse(vhost, name, value, true));
        }
        ShortString.checked("parameter name", name);
        Object parsedValue = Json.toValue(value);
        if (parsedValue == null) {
            throw invalid("the value must not be null");
        }
        ParameterDefinition parameter = new ParameterDefinition(vhost, component, name, parsedValue, creator);
        List<String> errors = switch (component) {
            case ShovelReader.COMPONENT -> ShovelReader.validate(parameter);
            case UpstreamReader.UPSTREAM, UpstreamReader.SET -> UpstreamReader.validate(parameter);
            case VHOST_LIMITS -> Limits.validate(name, parsedValue);
            default -> List.of();
        };
        if (!errors.isEmpty()) {
            throw invalid(String.join("\n", errors));
        }
        return parameter;
    }

    private static ControlApiException invalid(String error) {
        return ControlApiException.badRequest(PolicyValidation.refusal(error));
    }

    /** Returns a warning for each part of a valid parameter that has no effect. */
    public static List<String> warnings(ParameterDefinition parameter) {
        return switch (parameter.component()) {
            case OPERATOR_POLICY ->
                IneffectiveSettings.checkKeys(asPolicy(parameter).definition().keySet());
            case ShovelReader.COMPONENT -> IneffectiveSettings.checkKeys(((Map<?, ?>) parameter.value()).keySet());
            default ->
                IneffectiveSettings.checkComponent(parameter.component()).stream()
                        .toList();
        };
    }

    /** Returns the change that stores a valid parameter. */
    public static DefinitionChange putChange(ParameterDefinition parameter) {
        return parameter.component().equals(OPERATOR_POLICY)
                ? new DefinitionChange.PutOperatorPolicy(asPolicy(parameter))
                : new DefinitionChange.PutParameter(parameter);
    }

    static DefinitionChange deleteChange(VhostName vhost, String component, String name) {
        return component.equals(OPERATOR_POLICY)
                ? new DefinitionChange.DeleteOperatorPolicy(vhost, name)
                : new DefinitionChange.DeleteParameter(vhost, component, name);
    }

    /** Returns the parameters of a vhost, with its operator policies last. */
    public static Stream<ParameterDefinition> list(DefinitionsImage image, VhostName vhost) {
        return Stream.concat(
                image.parameters(vhost).stream(),
                image.operatorPolicies(vhost).values().stream().map(RuntimeParameters::asParameter));
    }

    static @Nullable ParameterDefinition find(DefinitionsImage image, VhostName vhost, String component, String name) {
        if (!component.equals(OPERATOR_POLICY)) {
            return image.parameter(vhost, component, name);
        }
        PolicyDefinition policy = image.operatorPolicies(vhost).get(name);
        return policy == null ? null : asParameter(policy);
    }

    private static ParameterDefinition asParameter(PolicyDefinition policy) {
        Map<String, Object> value = new TreeMap<>(Map.of(
                "pattern", policy.pattern(),
                "definition", policy.definition(),
                "priority", policy.priority(),
                "apply-to", policy.applyTo().word()));
        return new ParameterDefinition(policy.vhost(), OPERATOR_POLICY, policy.name(), value, null);
    }

    /** Converts a valid parameter of the component {@code operator_policy}. */
    public static PolicyDefinition asPolicy(ParameterDefinition parameter) {
        return PolicyResource.parse(
                parameter.vhost(), parameter.name(), Json.MAPPER.valueToTree(parameter.value()), true);
    }
}

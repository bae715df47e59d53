package io.leveret.node.control.resource.broker;

import io.leveret.model.FieldNames;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.control.PolicyUsage;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.IneffectiveSettings;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyValidation;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.PolicyView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.PolicyDiagnostics;
import io.leveret.node.broker.definitions.PolicyReplacement;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.control.effects.Effects;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.PolicyReports;
import io.leveret.node.control.view.PolicyUsages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Routes that list and change policies and operator policies, report their usage, and preview changes. */
public final class PolicyResource {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyResource.class);

    private final ResourceContext resources;

    public PolicyResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(PolicyOperations.USAGE, this::usage)
                .add(PolicyOperations.EXPLAIN_QUEUE, this::explainQueue)
                .add(PolicyOperations.EXPLAIN_EXCHANGE, this::explainExchange);
        addPolicyRoutes(routes, PolicyOperations.POLICIES, DefinitionsImage::policies, false);
        addPolicyRoutes(routes, PolicyOperations.OPERATOR, DefinitionsImage::operatorPolicies, true);
    }

    private void addPolicyRoutes(
            Routes routes,
            PolicyOperations operations,
            BiFunction<DefinitionsImage, VhostName, ? extends Map<String, PolicyDefinition>> lookup,
            boolean isOperator) {
        routes.add(operations.list, request -> {
                    DefinitionsImage image = resources.cluster().image().definitions();
                    return HandlerResponse.ok(image.vhosts().keySet().stream()
                            .flatMap(vhost -> lookup.apply(image, vhost).values().stream())
                            .map(policy -> viewWithDiagnostics(policy, image))
                            .toList());
                })
                .add(operations.listInVhost, request -> {
                    DefinitionsImage image =
                            resources.requireVhost(request.vhost()).definitions();
                    return HandlerResponse.ok(lookup.apply(image, request.vhost()).values().stream()
                            .map(policy -> viewWithDiagnostics(policy, image))
                            .toList());
                })
                .add(operations.get, request -> get(request, lookup))
                .add(operations.save, request -> put(request, isOperator))
                .add(
                        operations.delete,
                        request -> resources.submitAndRespond(request, deleteChange(request, isOperator)))
                .add(operations.preview, request -> preview(request, isOperator))
                .add(operations.previewDeletion, request -> previewDeletion(request, isOperator));
    }

    private HandlerResponse explainQueue(ControlRequest request) {
        ClusterImage image = resources.requireVhost(request.vhost());
        QueueDefinition queue = image.definitions().queue(QueueResource.name(request));
        if (queue == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(PolicyReports.of(ClusterView.policyMatcher(image, request.vhost()), queue));
    }

    private HandlerResponse explainExchange(ControlRequest request) {
        ClusterImage image = resources.requireVhost(request.vhost());
        ExchangeDefinition exchange = image.definitions().exchange(ExchangeResource.name(request));
        if (exchange == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(PolicyReports.of(ClusterView.policyMatcher(image, request.vhost()), exchange));
    }

    /** Returns a policy's JSON form for a definitions export, without the error field that the API adds. */
    public static PolicyView view(PolicyDefinition policy) {
        return view(policy, null);
    }

    private PolicyView viewWithDiagnostics(PolicyDefinition policy, DefinitionsImage image) {
        return view(policy, PolicyDiagnostics.diagnose(policy, image));
    }

    private static PolicyView view(PolicyDefinition policy, @Nullable String error) {
        return new PolicyView(
                policy.vhost().value(),
                policy.name(),
                policy.pattern(),
                policy.applyTo().word(),
                new TreeMap<>(policy.definition()),
                policy.priority(),
                error);
    }

    private HandlerResponse get(
            ControlRequest request,
            BiFunction<DefinitionsImage, VhostName, ? extends Map<String, PolicyDefinition>> lookup) {
        DefinitionsImage image = resources.cluster().image().definitions();
        PolicyDefinition policy = lookup.apply(image, request.vhost()).get(request.pathParam("name"));
        if (policy == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(viewWithDiagnostics(policy, image));
    }

    private HandlerResponse put(ControlRequest request, boolean isOperator) {
        VhostName vhost = request.vhost();
        if (resources.cluster().image().definitions().vhost(vhost) == null) {
            throw ControlApiException.vhostNotFound();
        }
        PolicyDefinition policy = parse(vhost, request.pathParam("name"), request.json(), isOperator);
        Feature.requiredBy(policy).forEach(resources::requireFeature);
        HandlerResponse response = resources.submitAndRespond(request, putChange(policy, isOperator));
        IneffectiveSettings.checkKeys(policy.definition().keySet())
                .forEach(warning -> LOG.warn("policy '{}' in vhost '{}': {}", policy.name(), vhost, warning));
        return response;
    }

    private static DefinitionChange putChange(PolicyDefinition policy, boolean isOperator) {
        return isOperator ? new DefinitionChange.PutOperatorPolicy(policy) : new DefinitionChange.PutPolicy(policy);
    }

    private static DefinitionChange deleteChange(ControlRequest request, boolean isOperator) {
        return isOperator
                ? new DefinitionChange.DeleteOperatorPolicy(request.vhost(), request.pathParam("name"))
                : new DefinitionChange.DeletePolicy(request.vhost(), request.pathParam("name"));
    }

    /** Parses a policy from a request or definitions file, and rejects it if it is invalid. */
    public static PolicyDefinition parse(VhostName vhost, String name, JsonNode body, boolean isOperator) {
        if (!body.has("pattern")) {
            throw ControlApiException.badRequest("[{key_missing,pattern}]");
        }
        if (!body.has("definition")) {
            throw ControlApiException.badRequest("[{key_missing,definition}]");
        }
        String applyTo = applyTo(body);
        if (!body.path("pattern").isString()) {
            throw validationError("pattern should be a binary but was " + body.path("pattern"));
        }
        if (!body.path("definition").isObject()) {
            throw validationError("definition should be an object, actually was " + body.path("definition"));
        }
        PolicyDefinition policy = new PolicyDefinition(
                vhost,
                ShortString.checked("policy name", name),
                body.path("pattern").asString(""),
                ApplyTo.of(applyTo).orElse(ApplyTo.ALL),
                priority(body.path("priority")),
                Json.toMap(body.path("definition")));
        (isOperator ? PolicyValidation.checkOperator(policy) : PolicyValidation.check(policy)).ifPresent(error -> {
            throw ControlApiException.badRequest(PolicyValidation.refusal(error));
        });
        return policy;
    }

    private static String applyTo(JsonNode body) {
        // Ignoring apply_to would apply the policy to everything.
        JsonNode value = body.path(body.propertyNames().stream()
                .filter(name ->
                        !body.has("apply-to") && body.hasNonNull(name) && FieldNames.resembles(name, "apply-to"))
                .findFirst()
                .orElse("apply-to"));
        String applyTo =
                value.isMissingNode() ? ApplyTo.ALL.word() : value.isString() ? value.stringValue() : value.toString();
        PolicyValidation.checkApplyTo(applyTo).ifPresent(error -> {
            throw validationError(error);
        });
        // RabbitMQ ignores the misspelling, so a policy with a key for other objects relies on applying to all.
        ApplyTo scope = ApplyTo.of(applyTo).orElseThrow();
        boolean excludesKey = body.path("definition").propertyNames().stream()
                .map(PolicyKey::of)
                .anyMatch(key -> key != null && isExcluded(key, scope));
        return excludesKey && !body.has("apply-to") ? ApplyTo.ALL.word() : applyTo;
    }

    private static boolean isExcluded(PolicyKey key, ApplyTo scope) {
        return switch (key.appliesTo()) {
            case EXCHANGES -> !scope.coversExchanges();
            case CLASSIC_QUEUES -> !scope.coversClassicQueues();
            case QUEUES, QUORUM_QUEUES -> scope == ApplyTo.EXCHANGES;
            case ALL, STREAMS -> false;
        };
    }

    /** Parses the priority. Fractions are truncated, and numeric strings are rejected. */
    private static int priority(JsonNode value) {
        if (value.isMissingNode()) {
            return 0;
        }
        if (value.isNumber() && Math.abs(value.doubleValue()) <= Integer.MAX_VALUE) {
            return (int) value.doubleValue();
        }
        String displayValue = value.isString() ? "<<" + value + ">>" : value.toString();
        throw validationError("priority should be a number, actually was " + displayValue);
    }

    private static ControlApiException validationError(String error) {
        return ControlApiException.badRequest(PolicyValidation.refusal(error));
    }

    // ---- usage and previews

    private HandlerResponse usage(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        List<PolicyUsage> list = new ArrayList<>();
        for (VhostName vhost : image.vhosts().keySet()) {
            PolicyUsages usages = new PolicyUsages(
                    image.policies(vhost), image.allQueues(vhost).values());
            image.policies(vhost).values().forEach(policy -> list.add(usages.usageOf(policy)));
        }
        return HandlerResponse.ok(list);
    }

    private HandlerResponse preview(ControlRequest request, boolean isOperator) {
        VhostName vhost = new VhostName(request.requiredField("vhost").asString(""));
        PolicyDefinition policy = parse(vhost, request.requiredField("name").asString(""), request.json(), isOperator);
        ClusterImage before = resources.cluster().image();
        if (before.definitions().vhost(vhost) == null) {
            throw ControlApiException.vhostNotFound();
        }
        String plannedExchange =
                request.json().path(PolicyOperations.CREATES_QUEUE).asBoolean(false)
                                && policy.definition().get(PolicyKey.DEAD_LETTER_EXCHANGE.key()) instanceof String name
                        ? name
                        : "";
        PolicyDefinition old = policies(before.definitions(), vhost, isOperator).get(policy.name());
        return preview(
                before, putChange(policy, isOperator), new PolicyReplacement(isOperator, old, policy), plannedExchange);
    }

    private HandlerResponse previewDeletion(ControlRequest request, boolean isOperator) {
        ClusterImage before = resources.requireVhost(request.vhost());
        PolicyDefinition policy =
                policies(before.definitions(), request.vhost(), isOperator).get(request.pathParam("name"));
        if (policy == null) {
            throw ControlApiException.notFound();
        }
        return preview(before, deleteChange(request, isOperator), new PolicyReplacement(isOperator, policy, null), "");
    }

    private HandlerResponse preview(
            ClusterImage before, DefinitionChange change, PolicyReplacement replacement, String plannedExchange) {
        boolean canInherit = before.isEnabled(Feature.POLICY_INHERITANCE)
                || new FeatureFlags(before)
                        .nodesLacking(Feature.POLICY_INHERITANCE)
                        .isEmpty();
        return HandlerResponse.ok(Effects.previewPolicy(
                before.definitions(),
                change.applyTo(before.definitions()).image(),
                replacement,
                new ClusterFacts(resources, before),
                plannedExchange,
                canInherit));
    }

    private static Map<String, PolicyDefinition> policies(DefinitionsImage image, VhostName vhost, boolean isOperator) {
        return isOperator ? image.operatorPolicies(vhost) : image.policies(vhost);
    }
}

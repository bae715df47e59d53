package io.leveret.node.control.resource.broker;

import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.control.PolicyUsage;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyValidation;
import io.leveret.model.view.PolicyView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyDiagnostics;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.PolicyUsages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Policies and operator policies: lists, changes, their current effect, and a preview of a change. */
public final class PolicyResource {
    private final ResourceContext resources;

    public PolicyResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "policies/usage", this::usage);
        addKind(routes, "policies", DefinitionsImage::policies, false);
        addKind(routes, "operator-policies", DefinitionsImage::operatorPolicies, true);
    }

    private void addKind(
            Routes routes,
            String path,
            BiFunction<DefinitionsImage, VhostName, ? extends Map<String, PolicyDefinition>> all,
            boolean isOperator) {
        routes.add("GET", path, request -> {
                    DefinitionsImage image = resources.cluster().image().definitions();
                    return HandlerResponse.of(image.vhosts().keySet().stream()
                            .flatMap(vhost -> all.apply(image, vhost).values().stream())
                            .map(policy -> marked(policy, image))
                            .toList());
                })
                .add("GET", path + "/{vhost}", request -> {
                    DefinitionsImage image =
                            resources.imageWith(request.vhost()).definitions();
                    return HandlerResponse.of(all.apply(image, request.vhost()).values().stream()
                            .map(policy -> marked(policy, image))
                            .toList());
                })
                .add("GET", path + "/{vhost}/{policy}", request -> one(request, all))
                .add("PUT", path + "/{vhost}/{policy}", request -> put(request, isOperator))
                .add(
                        "DELETE",
                        path + "/{vhost}/{policy}",
                        request -> resources.put(request, deleting(request, isOperator)))
                .add("POST", path + "/preview", request -> preview(request, isOperator))
                .add("GET", path + "/{vhost}/{policy}/deletion", request -> previewDeletion(request, isOperator));
    }

    /** The policy as an export has it. */
    public static PolicyView view(PolicyDefinition policy) {
        return view(policy, null);
    }

    private PolicyView marked(PolicyDefinition policy, DefinitionsImage image) {
        return view(policy, PolicyDiagnostics.of(policy, image));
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

    private HandlerResponse one(
            ControlRequest request,
            BiFunction<DefinitionsImage, VhostName, ? extends Map<String, PolicyDefinition>> all) {
        DefinitionsImage image = resources.cluster().image().definitions();
        PolicyDefinition policy = all.apply(image, request.vhost()).get(request.part("policy"));
        if (policy == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.of(marked(policy, image));
    }

    private HandlerResponse put(ControlRequest request, boolean isOperator) {
        VhostName vhost = request.vhost();
        if (resources.cluster().image().definitions().vhost(vhost) == null) {
            throw ControlApiException.noVhost();
        }
        PolicyDefinition policy = definition(vhost, request.part("policy"), request.json(), isOperator);
        return resources.put(request, saving(policy, isOperator));
    }

    private static DefinitionChange saving(PolicyDefinition policy, boolean isOperator) {
        return isOperator ? new DefinitionChange.PutOperatorPolicy(policy) : new DefinitionChange.PutPolicy(policy);
    }

    private static DefinitionChange deleting(ControlRequest request, boolean isOperator) {
        return isOperator
                ? new DefinitionChange.DeleteOperatorPolicy(request.vhost(), request.part("policy"))
                : new DefinitionChange.DeletePolicy(request.vhost(), request.part("policy"));
    }

    /** A valid policy from a request or a definitions file. An invalid one is refused. */
    public static PolicyDefinition definition(VhostName vhost, String name, JsonNode body, boolean isOperator) {
        if (!body.has("pattern")) {
            throw ControlApiException.badRequest("[{key_missing,pattern}]");
        }
        if (!body.has("definition")) {
            throw ControlApiException.badRequest("[{key_missing,definition}]");
        }
        String applyTo = applyTo(body);
        if (!body.path("pattern").isString()) {
            throw invalid("pattern should be a binary but was " + body.path("pattern"));
        }
        if (!body.path("definition").isObject()) {
            throw invalid("definition should be an object, actually was " + body.path("definition"));
        }
        PolicyDefinition policy = new PolicyDefinition(
                vhost,
                ShortString.checked("policy name", name),
                body.path("pattern").asString(""),
                ApplyTo.of(applyTo).orElse(ApplyTo.ALL),
                priority(body.path("priority")),
                Json.object(body.path("definition")));
        (isOperator ? PolicyValidation.checkOperator(policy) : PolicyValidation.check(policy)).ifPresent(fault -> {
            throw ControlApiException.badRequest(PolicyValidation.refusal(fault));
        });
        return policy;
    }

    private static String applyTo(JsonNode body) {
        JsonNode value = body.path("apply-to");
        String word =
                value.isMissingNode() ? ApplyTo.ALL.word() : value.isString() ? value.stringValue() : value.toString();
        PolicyValidation.checkApplyTo(word).ifPresent(fault -> {
            throw invalid(fault);
        });
        return word;
    }

    /** Any number; decimals are cut off. A string of digits is not a number. */
    private static int priority(JsonNode value) {
        if (value.isMissingNode()) {
            return 0;
        }
        if (value.isNumber() && Math.abs(value.doubleValue()) <= Integer.MAX_VALUE) {
            return (int) value.doubleValue();
        }
        String shown = value.isString() ? "<<" + value + ">>" : value.toString();
        throw invalid("priority should be a number, actually was " + shown);
    }

    private static ControlApiException invalid(String fault) {
        return ControlApiException.badRequest(PolicyValidation.refusal(fault));
    }

    // ---- what policies do

    private HandlerResponse usage(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        List<PolicyUsage> list = new ArrayList<>();
        for (VhostName vhost : image.vhosts().keySet()) {
            PolicyUsages usages = new PolicyUsages(
                    image.policies(vhost), image.allQueues(vhost).values());
            image.policies(vhost).values().forEach(policy -> list.add(usages.of(policy)));
        }
        return HandlerResponse.of(list);
    }

    private HandlerResponse preview(ControlRequest request, boolean isOperator) {
        VhostName vhost = new VhostName(request.required("vhost").asString(""));
        PolicyDefinition policy = definition(vhost, request.required("name").asString(""), request.json(), isOperator);
        ClusterImage before = resources.cluster().image();
        if (before.definitions().vhost(vhost) == null) {
            throw ControlApiException.noVhost();
        }
        ClusterImage after = changed(before, saving(policy, isOperator));
        return HandlerResponse.of(
                PolicyEffects.of(resources.cluster(), before, after, usage(after.definitions(), policy, isOperator)));
    }

    private HandlerResponse previewDeletion(ControlRequest request, boolean isOperator) {
        VhostName vhost = request.vhost();
        ClusterImage before = resources.imageWith(vhost);
        PolicyDefinition policy =
                ofKind(before.definitions(), vhost, isOperator).get(request.part("policy"));
        if (policy == null) {
            throw ControlApiException.notFound();
        }
        ClusterImage after = changed(before, deleting(request, isOperator));
        return HandlerResponse.of(
                PolicyEffects.of(resources.cluster(), before, after, usage(before.definitions(), policy, isOperator)));
    }

    private static ClusterImage changed(ClusterImage image, DefinitionChange change) {
        return image.apply(image.index() + 1, new ClusterCommand.Define(change)).image();
    }

    private static Map<String, PolicyDefinition> ofKind(DefinitionsImage image, VhostName vhost, boolean isOperator) {
        return isOperator ? image.operatorPolicies(vhost) : image.policies(vhost);
    }

    /** Operator policies compete among themselves by the same rules as policies. */
    private static PolicyUsage usage(DefinitionsImage image, PolicyDefinition policy, boolean isOperator) {
        VhostName vhost = policy.vhost();
        return new PolicyUsages(
                        ofKind(image, vhost, isOperator), image.allQueues(vhost).values())
                .of(policy);
    }
}

package io.leveret.node.control.resource.broker;

import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.view.GlobalParameterView;
import io.leveret.model.view.NamedView;
import io.leveret.model.view.ParameterView;
import io.leveret.node.bridge.federation.UpstreamReader;
import io.leveret.node.bridge.shovel.ShovelReader;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.ReservedNames;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.Limits;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.bridge.ShovelList;
import io.leveret.node.control.resource.bridge.StandbyResource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The parameters of vhosts and of the cluster, and the name of the cluster. */
public final class ParameterResource {
    public static final Set<String> COMPONENTS =
            Set.of(ShovelReader.COMPONENT, UpstreamReader.UPSTREAM, UpstreamReader.SET, "vhost-limits");
    private static final String DEFAULT_CLUSTER_NAME = "leveret";

    private final ResourceContext resources;
    private final ShovelList shovels;

    public ParameterResource(ResourceContext resources) {
        this.resources = resources;
        this.shovels = new ShovelList(resources);
    }

    public void addTo(Routes routes) {
        routes.add("GET", "parameters", request -> HandlerResponse.of(all(image(), each -> true)))
                .add("GET", "parameters/{component}", this::ofComponent)
                .add("GET", "parameters/{component}/{vhost}", this::ofVhost)
                .add("GET", "parameters/{component}/{vhost}/{name}", this::one)
                .add("PUT", "parameters/{component}/{vhost}/{name}", this::put)
                .add("DELETE", "parameters/{component}/{vhost}/{name}", this::delete)
                .add("GET", "global-parameters", request -> HandlerResponse.of(globals(image())))
                .add("GET", "global-parameters/{name}", this::global)
                .add("PUT", "global-parameters/{name}", this::putGlobal)
                .add("DELETE", "global-parameters/{name}", this::deleteGlobal)
                .add("GET", "cluster-name", request -> HandlerResponse.of(new NamedView(clusterName(image()))))
                .add("PUT", "cluster-name", this::putClusterName);
    }

    private DefinitionsImage image() {
        return resources.cluster().image().definitions();
    }

    static String clusterName(DefinitionsImage image) {
        return String.valueOf(
                image.globalParameters().getOrDefault(DefinitionsImage.CLUSTER_NAME, DEFAULT_CLUSTER_NAME));
    }

    static List<ParameterView> all(DefinitionsImage image, Predicate<ParameterDefinition> which) {
        return image.vhosts().keySet().stream()
                .flatMap(vhost -> image.parameters(vhost).stream())
                .filter(which)
                .map(each -> new ParameterView(each.value(), each.vhost().value(), each.component(), each.name(), null))
                .toList();
    }

    public static List<GlobalParameterView> globals(DefinitionsImage image) {
        return image.globalParameters().entrySet().stream()
                .map(entry -> new GlobalParameterView(entry.getKey(), entry.getValue()))
                .toList();
    }

    private String globalToChange(ControlRequest request) {
        String name = request.part("name");
        if (ReservedNames.hasGlobal(name)) {
            throw ControlApiException.notFound();
        }
        rights(request).checkGlobal(name);
        return name;
    }

    private HandlerResponse ofComponent(ControlRequest request) {
        return HandlerResponse.of(all(image(), each -> each.component().equals(request.part("component"))));
    }

    private HandlerResponse ofVhost(ControlRequest request) {
        VhostName vhost = request.vhost();
        DefinitionsImage image = resources.imageWith(vhost).definitions();
        return HandlerResponse.of(all(
                image,
                each -> each.component().equals(request.part("component"))
                        && each.vhost().equals(vhost)));
    }

    private HandlerResponse one(ControlRequest request) {
        ParameterDefinition found = current(request);
        if (found == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.of(
                new ParameterView(found.value(), found.vhost().value(), found.component(), found.name(), null));
    }

    private HandlerResponse put(ControlRequest request) {
        JsonNode value = request.required("value");
        VhostName vhost = request.vhost();
        if (image().vhost(vhost) == null) {
            throw ControlApiException.noVhost();
        }
        refuseIfStatic(vhost, request.part("component"), request.part("name"));
        ParameterDefinition valid = definition(vhost, request.part("component"), request.part("name"), value, null);
        ParameterDefinition asked = valid.by(resources.creator(request, user -> ParameterGrant.scopes(valid, user)));
        return resources.put(
                request, new DefinitionChange.PutParameter(rights(request).saved(asked, current(request))));
    }

    private ParameterPermissions rights(ControlRequest request) {
        return new ParameterPermissions(resources.scope().permissions(), resources.rightsInCluster(request));
    }

    private @Nullable ParameterDefinition current(ControlRequest request) {
        return image().parameter(request.vhost(), request.part("component"), request.part("name"));
    }

    /** A definitions file may bring a dynamic shovel with the name of a static one. That one can be changed. */
    private void refuseIfStatic(VhostName vhost, String component, String name) {
        if (component.equals(ShovelReader.COMPONENT) && image().parameter(vhost, component, name) == null) {
            shovels.refuseIfStatic(vhost, name);
        }
    }

    /** A valid parameter of a known component. @param creator null for the operator */
    public static ParameterDefinition definition(
            VhostName vhost, String component, String name, JsonNode value, @Nullable Creator creator) {
        if (!COMPONENTS.contains(component)) {
            throw ControlApiException.badRequest("Validation failed\n\ncomponent " + component + " not found\n");
        }
        ShortString.checked("parameter name", name);
        Object given = Json.value(value);
        if (given == null) {
            throw ControlApiException.badRequest("Validation failed\n\nthe value must not be null\n");
        }
        ParameterDefinition definition = new ParameterDefinition(vhost, component, name, given, creator);
        List<String> faults = switch (component) {
            case ShovelReader.COMPONENT -> ShovelReader.faults(definition);
            case UpstreamReader.UPSTREAM, UpstreamReader.SET -> UpstreamReader.faults(definition);
            default -> Limits.faults(name, given);
        };
        if (!faults.isEmpty()) {
            throw ControlApiException.badRequest("Validation failed\n\n" + String.join("\n", faults) + "\n");
        }
        return definition;
    }

    private HandlerResponse delete(ControlRequest request) {
        // This is how release 0.3.0 promoted a vhost.
        if (request.part("component").equals(ShovelReader.COMPONENT)
                && request.part("name").equals(VhostReplicationState.LINK_NAME)
                && image().role(request.vhost()) == VhostReplicationState.Role.PASSIVE) {
            new StandbyResource(resources).promote(request);
            return HandlerResponse.done();
        }
        ParameterDefinition current = current(request);
        if (current == null && !COMPONENTS.contains(request.part("component"))) {
            throw ControlApiException.notFound();
        }
        rights(request).checkChange(current);
        refuseIfStatic(request.vhost(), request.part("component"), request.part("name"));
        return resources.put(
                request,
                new DefinitionChange.DeleteParameter(request.vhost(), request.part("component"), request.part("name")));
    }

    private HandlerResponse global(ControlRequest request) {
        Object value = image().globalParameters().get(request.part("name"));
        if (value == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.of(new GlobalParameterView(request.part("name"), value));
    }

    private HandlerResponse putGlobal(ControlRequest request) {
        ShortString.checked("parameter name", request.part("name"));
        Object value = Json.value(request.required("value"));
        return resources.put(
                request,
                new DefinitionChange.PutGlobalParameter(
                        globalToChange(request), Objects.requireNonNullElse(value, "")));
    }

    private HandlerResponse deleteGlobal(ControlRequest request) {
        return resources.put(request, new DefinitionChange.DeleteGlobalParameter(globalToChange(request)));
    }

    private HandlerResponse putClusterName(ControlRequest request) {
        String name = request.required("name").asString("");
        resources.change(request, new DefinitionChange.PutGlobalParameter(DefinitionsImage.CLUSTER_NAME, name));
        return HandlerResponse.done();
    }
}

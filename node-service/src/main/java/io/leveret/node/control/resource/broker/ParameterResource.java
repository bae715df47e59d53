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

/** Routes for vhost parameters, global parameters and the cluster name. */
public final class ParameterResource {
    public static final Set<String> COMPONENTS =
            Set.of(ShovelReader.COMPONENT, UpstreamReader.UPSTREAM, UpstreamReader.SET, "vhost-limits");
    private static final String DEFAULT_NAME = "leveret";

    private final ResourceContext resources;
    private final ShovelList shovels;

    public ParameterResource(ResourceContext resources) {
        this.resources = resources;
        this.shovels = new ShovelList(resources);
    }

    public void addTo(Routes routes) {
        routes.add("GET", "parameters", request -> HandlerResponse.ok(list(image(), parameter -> true)))
                .add("GET", "parameters/{component}", this::listByComponent)
                .add("GET", "parameters/{component}/{vhost}", this::listInVhost)
                .add("GET", "parameters/{component}/{vhost}/{name}", this::get)
                .add("PUT", "parameters/{component}/{vhost}/{name}", this::put)
                .add("DELETE", "parameters/{component}/{vhost}/{name}", this::delete)
                .add("GET", "global-parameters", request -> HandlerResponse.ok(globals(image())))
                .add("GET", "global-parameters/{name}", this::getGlobal)
                .add("PUT", "global-parameters/{name}", this::putGlobal)
                .add("DELETE", "global-parameters/{name}", this::deleteGlobal)
                .add("GET", "cluster-name", request -> HandlerResponse.ok(new NamedView(clusterName(image()))))
                .add("PUT", "cluster-name", this::putClusterName);
    }

    private DefinitionsImage image() {
        return resources.cluster().image().definitions();
    }

    static String clusterName(DefinitionsImage image) {
        return String.valueOf(image.globalParameters().getOrDefault(DefinitionsImage.CLUSTER_NAME, DEFAULT_NAME));
    }

    static List<ParameterView> list(DefinitionsImage image, Predicate<ParameterDefinition> filter) {
        return image.vhosts().keySet().stream()
                .flatMap(vhost -> image.parameters(vhost).stream())
                .filter(filter)
                .map(parameter -> new ParameterView(
                        parameter.value(), parameter.vhost().value(), parameter.component(), parameter.name(), null))
                .toList();
    }

    public static List<GlobalParameterView> globals(DefinitionsImage image) {
        return image.globalParameters().entrySet().stream()
                .map(entry -> new GlobalParameterView(entry.getKey(), entry.getValue()))
                .toList();
    }

    private String writableGlobal(ControlRequest request) {
        String name = request.pathParam("name");
        if (ReservedNames.isReservedGlobal(name)) {
            throw ControlApiException.notFound();
        }
        permissions(request).checkGlobal(name);
        return name;
    }

    private HandlerResponse listByComponent(ControlRequest request) {
        return HandlerResponse.ok(list(image(), param -> param.component().equals(request.pathParam("component"))));
    }

    private HandlerResponse listInVhost(ControlRequest request) {
        VhostName vhost = request.vhost();
        DefinitionsImage image = resources.requireVhost(vhost).definitions();
        return HandlerResponse.ok(list(
                image,
                param -> param.component().equals(request.pathParam("component"))
                        && param.vhost().equals(vhost)));
    }

    private HandlerResponse get(ControlRequest request) {
        ParameterDefinition param = findExisting(request);
        if (param == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(
                new ParameterView(param.value(), param.vhost().value(), param.component(), param.name(), null));
    }

    private HandlerResponse put(ControlRequest request) {
        JsonNode value = request.requiredField("value");
        VhostName vhost = request.vhost();
        if (image().vhost(vhost) == null) {
            throw ControlApiException.vhostNotFound();
        }
        refuseIfStatic(vhost, request.pathParam("component"), request.pathParam("name"));
        ParameterDefinition validated =
                parse(vhost, request.pathParam("component"), request.pathParam("name"), value, null);
        ParameterDefinition requested =
                validated.by(resources.creator(request, user -> ParameterGrant.scopes(validated, user)));
        return resources.submitAndRespond(
                request,
                new DefinitionChange.PutParameter(
                        permissions(request).authorizeUpdate(requested, findExisting(request))));
    }

    private ParameterPermissions permissions(ControlRequest request) {
        return new ParameterPermissions(resources.context().permissions(), resources.clusterPermissions(request));
    }

    private @Nullable ParameterDefinition findExisting(ControlRequest request) {
        return image().parameter(request.vhost(), request.pathParam("component"), request.pathParam("name"));
    }

    /** Rejects changes to a static shovel, unless an import has created a dynamic shovel of the same name. */
    private void refuseIfStatic(VhostName vhost, String component, String name) {
        if (component.equals(ShovelReader.COMPONENT) && image().parameter(vhost, component, name) == null) {
            shovels.refuseIfStatic(vhost, name);
        }
    }

    /** Validates a runtime parameter and returns its definition. {@code creator} is null if it is set from the CLI. */
    public static ParameterDefinition parse(
            VhostName vhost, String component, String name, JsonNode value, @Nullable Creator creator) {
        if (!COMPONENTS.contains(component)) {
            throw ControlApiException.badRequest("Validation failed\n\ncomponent " + component + " not found\n");
        }
        ShortString.checked("parameter name", name);
        Object parsedValue = Json.toValue(value);
        if (parsedValue == null) {
            throw ControlApiException.badRequest("Validation failed\n\nthe value must not be null\n");
        }
        ParameterDefinition definition = new ParameterDefinition(vhost, component, name, parsedValue, creator);
        List<String> errors = switch (component) {
            case ShovelReader.COMPONENT -> ShovelReader.validate(definition);
            case UpstreamReader.UPSTREAM, UpstreamReader.SET -> UpstreamReader.validate(definition);
            default -> Limits.validate(name, parsedValue);
        };
        if (!errors.isEmpty()) {
            throw ControlApiException.badRequest("Validation failed\n\n" + String.join("\n", errors) + "\n");
        }
        return definition;
    }

    private HandlerResponse delete(ControlRequest request) {
        // For compatibility with release 0.3.0, deleting the replication shovel promotes a passive vhost to active.
        if (request.pathParam("component").equals(ShovelReader.COMPONENT)
                && request.pathParam("name").equals(VhostReplicationState.LINK_NAME)
                && image().role(request.vhost()) == VhostReplicationState.Role.PASSIVE) {
            new StandbyResource(resources).promote(request);
            return HandlerResponse.noContent();
        }
        ParameterDefinition current = findExisting(request);
        if (current == null && !COMPONENTS.contains(request.pathParam("component"))) {
            throw ControlApiException.notFound();
        }
        permissions(request).checkChange(current);
        refuseIfStatic(request.vhost(), request.pathParam("component"), request.pathParam("name"));
        return resources.submitAndRespond(
                request,
                new DefinitionChange.DeleteParameter(
                        request.vhost(), request.pathParam("component"), request.pathParam("name")));
    }

    private HandlerResponse getGlobal(ControlRequest request) {
        Object value = image().globalParameters().get(request.pathParam("name"));
        if (value == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(new GlobalParameterView(request.pathParam("name"), value));
    }

    private HandlerResponse putGlobal(ControlRequest request) {
        ShortString.checked("parameter name", request.pathParam("name"));
        Object value = Json.toValue(request.requiredField("value"));
        return resources.submitAndRespond(
                request,
                new DefinitionChange.PutGlobalParameter(
                        writableGlobal(request), Objects.requireNonNullElse(value, "")));
    }

    private HandlerResponse deleteGlobal(ControlRequest request) {
        return resources.submitAndRespond(request, new DefinitionChange.DeleteGlobalParameter(writableGlobal(request)));
    }

    private HandlerResponse putClusterName(ControlRequest request) {
        String name = request.requiredField("name").asString("");
        resources.submit(request, new DefinitionChange.PutGlobalParameter(DefinitionsImage.CLUSTER_NAME, name));
        return HandlerResponse.noContent();
    }
}

package io.leveret.node.control.resource.broker;

import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.ParameterOperations;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.view.GlobalParameterView;
import io.leveret.model.view.NamedView;
import io.leveret.model.view.ParameterView;
import io.leveret.node.bridge.shovel.ShovelReader;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.ReservedNames;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.bridge.ShovelList;
import io.leveret.node.control.resource.bridge.StandbyResource;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Routes for vhost parameters, global parameters and the cluster name. */
public final class ParameterResource {
    private static final Logger LOG = LoggerFactory.getLogger(ParameterResource.class);
    private static final String DEFAULT_NAME = "leveret";

    private final ResourceContext resources;
    private final ShovelList shovels;
    private final StandbyResource standby;
    private final Supplier<Permissions> permissions;

    public ParameterResource(
            ResourceContext resources, ShovelList shovels, StandbyResource standby, Supplier<Permissions> permissions) {
        this.resources = resources;
        this.shovels = shovels;
        this.standby = standby;
        this.permissions = permissions;
    }

    public void addTo(Routes routes) {
        routes.add(ParameterOperations.LIST, request -> HandlerResponse.ok(list(image(), parameter -> true)))
                .add(ParameterOperations.LIST_OF_COMPONENT, this::listByComponent)
                .add(ParameterOperations.LIST_IN_VHOST, this::listInVhost)
                .add(ParameterOperations.GET, this::get)
                .add(ParameterOperations.SET, this::put)
                .add(ParameterOperations.CLEAR, this::delete)
                .add(DeletionOperations.PARAMETER, this::previewDeletion)
                .add(ParameterOperations.LIST_GLOBAL, request -> HandlerResponse.ok(globals(image())))
                .add(ParameterOperations.GET_GLOBAL, this::getGlobal)
                .add(ParameterOperations.SET_GLOBAL, this::putGlobal)
                .add(ParameterOperations.CLEAR_GLOBAL, this::deleteGlobal)
                .add(ClusterOperations.GET_NAME, request -> HandlerResponse.ok(new NamedView(clusterName(image()))))
                .add(ClusterOperations.SET_NAME, this::putClusterName);
    }

    private DefinitionsImage image() {
        return resources.cluster().image().definitions();
    }

    static String clusterName(DefinitionsImage image) {
        return String.valueOf(image.globalParameters().getOrDefault(DefinitionsImage.CLUSTER_NAME, DEFAULT_NAME));
    }

    static List<ParameterView> list(DefinitionsImage image, Predicate<ParameterDefinition> filter) {
        return image.vhosts().keySet().stream()
                .flatMap(vhost -> RuntimeParameters.list(image, vhost))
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
                RuntimeParameters.parse(vhost, request.pathParam("component"), request.pathParam("name"), value, null);
        ParameterDefinition requested =
                validated.by(resources.creator(request, user -> ParameterGrant.scopes(validated, user)));
        ParameterDefinition authorized = permissions(request).authorizeUpdate(requested, findExisting(request));
        if (ShovelReader.needsFeatureFlag(authorized)) {
            resources.requireFeature(Feature.LOCAL_SHOVELS);
        }
        DefinitionChange change = RuntimeParameters.putChange(authorized);
        if (change instanceof DefinitionChange.PutOperatorPolicy put) {
            Feature.requiredBy(put.policy()).forEach(resources::requireFeature);
        }
        HandlerResponse response = resources.submitAndRespond(request, change);
        RuntimeParameters.warnings(authorized)
                .forEach(warning -> LOG.warn("parameter '{}' in vhost '{}': {}", authorized.name(), vhost, warning));
        return response;
    }

    private ParameterPermissions permissions(ControlRequest request) {
        return new ParameterPermissions(permissions.get(), resources.clusterPermissions(request));
    }

    private @Nullable ParameterDefinition findExisting(ControlRequest request) {
        return RuntimeParameters.find(
                image(), request.vhost(), request.pathParam("component"), request.pathParam("name"));
    }

    /** Rejects changes to a static shovel, unless an import has created a dynamic shovel of the same name. */
    private void refuseIfStatic(VhostName vhost, String component, String name) {
        if (component.equals(ShovelReader.COMPONENT) && image().parameter(vhost, component, name) == null) {
            shovels.refuseIfStatic(vhost, name);
        }
    }

    private HandlerResponse delete(ControlRequest request) {
        if (isPromotion(request)) {
            standby.promote(request);
            return HandlerResponse.noContent();
        }
        return resources.submitAndRespond(request, deletion(request));
    }

    private HandlerResponse previewDeletion(ControlRequest request) {
        if (isPromotion(request)) {
            throw ControlApiException.badRequest("deleting this shovel promotes the passive vhost '" + request.vhost()
                    + "', which has no preview. Check the state of the pair first");
        }
        return ClusterFacts.previewDeletion(resources, deletion(request));
    }

    /** For compatibility with release 0.3.0, deleting the replication shovel promotes a passive vhost to active. */
    private boolean isPromotion(ControlRequest request) {
        return request.pathParam("component").equals(ShovelReader.COMPONENT)
                && request.pathParam("name").equals(VhostReplicationState.LINK_NAME)
                && image().role(request.vhost()) == VhostReplicationState.Role.PASSIVE;
    }

    private DefinitionChange deletion(ControlRequest request) {
        if (request.pathParam("component").equals(RuntimeParameters.POLICY)) {
            throw ControlApiException.badRequest("policies may not be cleared using this method");
        }
        ParameterDefinition current = findExisting(request);
        if (current == null && !RuntimeParameters.isAccepted(request.pathParam("component"))) {
            throw ControlApiException.notFound();
        }
        permissions(request).checkChange(current);
        refuseIfStatic(request.vhost(), request.pathParam("component"), request.pathParam("name"));
        return RuntimeParameters.deleteChange(
                request.vhost(), request.pathParam("component"), request.pathParam("name"));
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

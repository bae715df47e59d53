package io.leveret.node.control.resource.bridge;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.StandbyOperations;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.crosscluster.LinkException;
import io.leveret.node.crosscluster.ReplicationLinks;
import io.leveret.node.crosscluster.VhostTaskManager;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Routes for the roles of vhosts in an active/passive cluster pair: see docs/operating/active-passive.md. */
public final class StandbyResource {
    private final ResourceContext resources;
    private final StandbyList standbys;
    private final Supplier<ReplicationLinks> replicationLinks;

    public StandbyResource(
            ResourceContext resources, StandbyList standbys, Supplier<ReplicationLinks> replicationLinks) {
        this.resources = resources;
        this.standbys = standbys;
        this.replicationLinks = replicationLinks;
    }

    public void addTo(Routes routes) {
        routes.add(
                        StandbyOperations.LIST,
                        request -> HandlerResponse.ok(standbys.listWithFollowers(vhost -> true).stream()
                                .map(StandbyView::withoutQueues)
                                .toList()))
                .add(StandbyOperations.GET, request -> HandlerResponse.ok(requireStatus(request.vhost())))
                .add(
                        PeerOperations.STANDBY,
                        request -> HandlerResponse.ok(replicationLinks.get().localStatus()))
                .add(PeerOperations.STANDBY_SET_ASIDE, request -> HandlerResponse.ok(standbys.localSetAsideCounts()))
                .add(StandbyOperations.FOLLOW, this::follow)
                .add(StandbyOperations.PROMOTE, this::promote)
                .add(StandbyOperations.SWITCH_OVER, this::switchOver);
    }

    private StandbyView requireStatus(VhostName vhost) {
        return standbys.listWithFollowers(vhost::equals).stream()
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
    }

    private HandlerResponse follow(ControlRequest request) {
        resources.clusterPermissions(request).checkAdministrator("replication");
        VhostName vhost = request.vhost();
        List<String> uris = parseUris(request.requiredField("uris"));
        resources.requireFeature(Feature.PASSIVE_CLUSTERS);
        boolean isNew = resources.cluster().image().definitions().vhost(vhost) == null;
        if (isNew) {
            resources.submit(request, new DefinitionChange.PutVhost(new VhostDefinition(vhost, "", List.of())));
        }
        try {
            resources.requireWritable();
            String warning = replicationLinks
                    .get()
                    .follow(vhost, uris, request.json().path("force").asBoolean(false));
            return HandlerResponse.ok(warning == null ? Map.of() : Map.of("warning", warning));
        } catch (LinkException e) {
            if (isNew && resources.store().image().allQueues(vhost).isEmpty()) {
                resources.submit(request, new DefinitionChange.DeleteVhost(vhost));
            }
            throw toApiError(e);
        }
    }

    private static List<String> parseUris(JsonNode json) {
        if (!json.isMissingNode() && !(json.isArray() && json.values().stream().allMatch(JsonNode::isString))) {
            throw ControlApiException.badRequest("uris must be a list of AMQP URIs");
        }
        return json.values().stream().map(JsonNode::asString).toList();
    }

    /** Makes a passive vhost active. Responds with its prior status, whose replication lag shows the possible loss. */
    public HandlerResponse promote(ControlRequest request) {
        resources.clusterPermissions(request).checkAdministrator("replication");
        VhostName vhost = request.vhost();
        if (resources.requireVhost(vhost).definitions().role(vhost) == VhostReplicationState.Role.ACTIVE) {
            throw ControlApiException.badRequest("vhost '" + vhost + "' is already active");
        }
        StandbyView previous = requireStatus(vhost).withoutQueues();
        try {
            resources.requireWritable();
            replicationLinks.get().promote(vhost);
            return HandlerResponse.ok(previous);
        } catch (LinkException e) {
            throw toApiError(e);
        }
    }

    private HandlerResponse switchOver(ControlRequest request) {
        resources.clusterPermissions(request).checkAdministrator("replication");
        VhostName vhost = request.vhost();
        List<String> reverseUris = parseUris(request.json().path("uris"));
        ClusterImage image = resources.requireVhost(vhost);
        NodeName owner = VhostTaskManager.owner(image, vhost);
        if (image.definitions().role(vhost) != VhostReplicationState.Role.PASSIVE || owner == null) {
            throw ControlApiException.badRequest(
                    "vhost '" + vhost + "' is not passive here. Run the switchover on the passive cluster");
        }
        return new RequestForwarder(resources.cluster())
                .handleOrForward(owner, request, StandbyOperations.SWITCH_OVER.path(vhost.value()), () -> {
                    try {
                        resources.requireWritable();
                        replicationLinks.get().switchOver(vhost, reverseUris);
                        return HandlerResponse.noContent();
                    } catch (LinkException e) {
                        throw toApiError(e);
                    }
                });
    }

    private static ControlApiException toApiError(LinkException failure) {
        return ControlApiException.badRequest(String.valueOf(failure.getMessage()));
    }
}

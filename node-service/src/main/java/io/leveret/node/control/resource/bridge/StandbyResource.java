package io.leveret.node.control.resource.bridge;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.VhostName;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.crosscluster.LinkException;
import io.leveret.node.crosscluster.ReplicationLinks;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The roles of vhosts in a pair of an active and a passive cluster: see docs/operating/active-passive.md. */
public final class StandbyResource {
    private final ResourceContext resources;
    private final StandbyList list;

    public StandbyResource(ResourceContext resources) {
        this.resources = resources;
        this.list = new StandbyList(resources);
    }

    public void addTo(Routes routes) {
        routes.add(
                        "GET",
                        "standby",
                        request -> HandlerResponse.of(list.withFollowers(vhost -> true).stream()
                                .map(StandbyView::withoutQueues)
                                .toList()))
                .add("GET", "standby/{vhost}", request -> HandlerResponse.of(one(request.vhost())))
                .add(
                        "GET",
                        "node/standby",
                        request -> HandlerResponse.of(resources.scope().links().here()))
                .add("GET", "node/standby-set-aside", request -> HandlerResponse.of(list.setAsideHere()))
                .add("PUT", "standby/{vhost}", this::follow)
                .add("POST", "standby/{vhost}/promote", this::promote)
                .add("POST", "standby/{vhost}/switchover", this::switchOver);
    }

    private StandbyView one(VhostName vhost) {
        return list.withFollowers(vhost::equals).stream().findFirst().orElseThrow(ControlApiException::notFound);
    }

    private HandlerResponse follow(ControlRequest request) {
        resources.rightsInCluster(request).administer("replication");
        VhostName vhost = request.vhost();
        List<String> uris = uris(request.required("uris"));
        resources.require(Feature.PASSIVE_CLUSTERS);
        boolean isNew = resources.cluster().image().definitions().vhost(vhost) == null;
        if (isNew) {
            resources.change(request, new DefinitionChange.PutVhost(new VhostDefinition(vhost, "", List.of())));
        }
        try {
            String warning = resources
                    .writable()
                    .links()
                    .follow(vhost, uris, request.json().path("force").asBoolean(false));
            return HandlerResponse.of(warning == null ? Map.of() : Map.of("warning", warning));
        } catch (LinkException e) {
            if (isNew && resources.scope().store().image().allQueues(vhost).isEmpty()) {
                resources.change(request, new DefinitionChange.DeleteVhost(vhost));
            }
            throw refusal(e);
        }
    }

    private static List<String> uris(JsonNode given) {
        if (!given.isMissingNode()
                && !(given.isArray() && given.values().stream().allMatch(JsonNode::isString))) {
            throw ControlApiException.badRequest("uris must be a list of AMQP URIs");
        }
        return given.values().stream().map(JsonNode::asString).toList();
    }

    /** Answers with the status just before, whose lag tells what may be missing. */
    public HandlerResponse promote(ControlRequest request) {
        resources.rightsInCluster(request).administer("replication");
        VhostName vhost = request.vhost();
        if (resources.imageWith(vhost).definitions().role(vhost) == VhostReplicationState.Role.ACTIVE) {
            throw ControlApiException.badRequest("vhost '" + vhost + "' is already active");
        }
        StandbyView before = one(vhost).withoutQueues();
        try {
            resources.writable().links().promote(vhost);
            return HandlerResponse.of(before);
        } catch (LinkException e) {
            throw refusal(e);
        }
    }

    private HandlerResponse switchOver(ControlRequest request) {
        resources.rightsInCluster(request).administer("replication");
        VhostName vhost = request.vhost();
        List<String> back = uris(request.json().path("uris"));
        ClusterImage image = resources.imageWith(vhost);
        NodeName owner = ReplicationLinks.owner(image, vhost);
        if (image.definitions().role(vhost) != VhostReplicationState.Role.PASSIVE || owner == null) {
            throw ControlApiException.badRequest(
                    "vhost '" + vhost + "' is not passive here. Run the switchover on the passive cluster");
        }
        return new RequestForwarder(resources.cluster())
                .at(owner, request, PercentEncoding.path("standby", vhost.value(), "switchover"), () -> {
                    try {
                        resources.writable().links().switchOver(vhost, back);
                        return HandlerResponse.done();
                    } catch (LinkException e) {
                        throw refusal(e);
                    }
                });
    }

    private static ControlApiException refusal(LinkException failure) {
        return ControlApiException.badRequest(String.valueOf(failure.getMessage()));
    }
}

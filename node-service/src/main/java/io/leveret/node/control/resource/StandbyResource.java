package io.leveret.node.control.resource;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.VhostName;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Replication;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.control.http.Answer;
import io.leveret.node.control.http.ControlRefusal;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.Routes;
import io.leveret.node.passive.LinkException;
import io.leveret.node.passive.ReplicationLinks;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The roles of vhosts in a pair of an active and a passive cluster: see docs/operating/active-passive.md. */
public final class StandbyResource {
    private final Resources resources;
    private final StandbyList list;

    public StandbyResource(Resources resources) {
        this.resources = resources;
        this.list = new StandbyList(resources);
    }

    public void addTo(Routes routes) {
        routes.add(
                        "GET",
                        "standby",
                        request -> Answer.of(list.withFollowers(vhost -> true).stream()
                                .map(StandbyView::withoutQueues)
                                .toList()))
                .add("GET", "standby/{vhost}", request -> Answer.of(one(request.vhost())))
                .add(
                        "GET",
                        "node/standby",
                        request -> Answer.of(resources.scope().links().here()))
                .add("GET", "node/standby-set-aside", request -> Answer.of(list.setAsideHere()))
                .add("PUT", "standby/{vhost}", this::follow)
                .add("POST", "standby/{vhost}/promote", this::promote)
                .add("POST", "standby/{vhost}/switchover", this::switchOver);
    }

    private StandbyView one(VhostName vhost) {
        return list.withFollowers(vhost::equals).stream().findFirst().orElseThrow(ControlRefusal::notFound);
    }

    private Answer follow(ControlRequest request) {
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
            return Answer.of(warning == null ? Map.of() : Map.of("warning", warning));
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
            throw ControlRefusal.badRequest("uris must be a list of AMQP URIs");
        }
        return given.values().stream().map(JsonNode::asString).toList();
    }

    /** Answers with the status just before, whose lag tells what may be missing. */
    Answer promote(ControlRequest request) {
        resources.rightsInCluster(request).administer("replication");
        VhostName vhost = request.vhost();
        if (resources.imageWith(vhost).definitions().role(vhost) == Replication.Role.ACTIVE) {
            throw ControlRefusal.badRequest("vhost '" + vhost + "' is already active");
        }
        StandbyView before = one(vhost).withoutQueues();
        try {
            resources.writable().links().promote(vhost);
            return Answer.of(before);
        } catch (LinkException e) {
            throw refusal(e);
        }
    }

    private Answer switchOver(ControlRequest request) {
        resources.rightsInCluster(request).administer("replication");
        VhostName vhost = request.vhost();
        List<String> back = uris(request.json().path("uris"));
        ClusterImage image = resources.imageWith(vhost);
        NodeName owner = ReplicationLinks.owner(image, vhost);
        if (image.definitions().role(vhost) != Replication.Role.PASSIVE || owner == null) {
            throw ControlRefusal.badRequest(
                    "vhost '" + vhost + "' is not passive here. Run the switchover on the passive cluster");
        }
        return new Delegation(resources.cluster())
                .at(owner, request, PercentEncoding.path("standby", vhost.value(), "switchover"), () -> {
                    try {
                        resources.writable().links().switchOver(vhost, back);
                        return Answer.done();
                    } catch (LinkException e) {
                        throw refusal(e);
                    }
                });
    }

    private static ControlRefusal refusal(LinkException failure) {
        return ControlRefusal.badRequest(String.valueOf(failure.getMessage()));
    }
}

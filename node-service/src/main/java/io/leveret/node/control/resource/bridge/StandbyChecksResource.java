package io.leveret.node.control.resource.bridge;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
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
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.Pause;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** What a cluster of a pair finds out about the other one: see docs/operating/active-passive.md. */
public final class StandbyChecksResource {
    private static final long PAUSE_MILLIS = 50;

    private final ResourceContext resources;

    public StandbyChecksResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(
                        "GET",
                        "node/standby/sightings",
                        request -> HandlerResponse.of(resources.scope().pairs().sightings()))
                .add("POST", "standby/{vhost}/verify", this::verify)
                .add("POST", "standby/{vhost}/forget", this::forget);
    }

    private HandlerResponse verify(ControlRequest request) {
        resources.rightsInCluster(request).administer("replication");
        VhostName vhost = request.vhost();
        String queue = text(request, "queue");
        String cursor = text(request, "cursor");
        if (queue != null && (queue.isEmpty() || !ShortString.fits(queue))) {
            throw ControlApiException.badRequest("queue must have 1 to 255 bytes");
        }
        ClusterImage image = resources.imageWith(vhost);
        NodeName owner = ReplicationLinks.owner(image, vhost);
        if (image.definitions().role(vhost) != VhostReplicationState.Role.PASSIVE || owner == null) {
            throw ControlApiException.badRequest(
                    "vhost '" + vhost + "' is not passive here. Run 'standby verify' on the passive cluster");
        }
        resources.require(Feature.STANDBY_VERIFY);
        return new RequestForwarder(resources.cluster())
                .at(owner, request, PercentEncoding.path("standby", vhost.value(), "verify"), () -> {
                    try {
                        return HandlerResponse.of(resources
                                .writable()
                                .pairs()
                                .verify(vhost, queue, cursor, StandbyChecksResource::pause));
                    } catch (LinkException e) {
                        throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
                    }
                });
    }

    private static @Nullable String text(ControlRequest request, String field) {
        JsonNode value = request.json().path(field);
        if (value.isMissingNode() || value.isNull()) {
            return null;
        } else if (!value.isString()) {
            throw ControlApiException.badRequest(field + " must be a string");
        }
        return value.stringValue();
    }

    private static void pause() {
        try {
            Pause.millis(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Interruption.keep();
            throw ControlApiException.unavailable("this node is stopping");
        }
    }

    private HandlerResponse forget(ControlRequest request) {
        resources.rightsInCluster(request).administer("replication");
        VhostName vhost = request.vhost();
        if (!resources.imageWith(vhost).definitions().internal().replications().containsKey(vhost)) {
            throw ControlApiException.badRequest("vhost '" + vhost + "' has never been replicated");
        }
        try {
            resources.writable().pairs().forget(vhost);
            return HandlerResponse.done();
        } catch (LinkException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }
}

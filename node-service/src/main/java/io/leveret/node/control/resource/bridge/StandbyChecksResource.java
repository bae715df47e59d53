package io.leveret.node.control.resource.bridge;

import io.leveret.model.NodeName;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.StandbyOperations;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.crosscluster.ClusterPairManager;
import io.leveret.node.crosscluster.LinkException;
import io.leveret.node.crosscluster.VhostTaskManager;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Routes that check the other cluster of an active/passive pair: see docs/operating/active-passive.md. */
public final class StandbyChecksResource {
    private static final long PAUSE_MILLIS = 50;

    private final ResourceContext resources;
    private final Supplier<ClusterPairManager> pairManager;

    public StandbyChecksResource(ResourceContext resources, Supplier<ClusterPairManager> pairManager) {
        this.resources = resources;
        this.pairManager = pairManager;
    }

    public void addTo(Routes routes) {
        routes.add(
                        PeerOperations.STANDBY_REMOTE_STATUS,
                        request -> HandlerResponse.ok(pairManager.get().remoteStatuses()))
                .add(StandbyOperations.VERIFY, this::verify)
                .add(StandbyOperations.FORGET, this::forgetPair);
    }

    private HandlerResponse verify(ControlRequest request) {
        resources.clusterPermissions(request).checkAdministrator("replication");
        VhostName vhost = request.vhost();
        String queue = optionalString(request, "queue");
        String cursor = optionalString(request, "cursor");
        if (queue != null && (queue.isEmpty() || !ShortString.fits(queue))) {
            throw ControlApiException.badRequest("queue must have 1 to 255 bytes");
        }
        ClusterImage image = resources.requireVhost(vhost);
        NodeName owner = VhostTaskManager.owner(image, vhost);
        if (image.definitions().role(vhost) != VhostReplicationState.Role.PASSIVE || owner == null) {
            throw ControlApiException.badRequest(
                    "vhost '" + vhost + "' is not passive here. Run 'passive verify' on the passive cluster");
        }
        resources.requireFeature(Feature.STANDBY_VERIFY);
        return new RequestForwarder(resources.cluster())
                .handleOrForward(owner, request, StandbyOperations.VERIFY.path(vhost.value()), () -> {
                    try {
                        resources.requireWritable();
                        return HandlerResponse.ok(
                                pairManager.get().verify(vhost, queue, cursor, () -> Await.sleepMillis(PAUSE_MILLIS)));
                    } catch (LinkException e) {
                        throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
                    }
                });
    }

    private static @Nullable String optionalString(ControlRequest request, String field) {
        JsonNode value = request.json().path(field);
        if (value.isMissingNode() || value.isNull()) {
            return null;
        } else if (!value.isString()) {
            throw ControlApiException.badRequest(field + " must be a string");
        }
        return value.stringValue();
    }

    private HandlerResponse forgetPair(ControlRequest request) {
        resources.clusterPermissions(request).checkAdministrator("replication");
        VhostName vhost = request.vhost();
        if (!resources
                .requireVhost(vhost)
                .definitions()
                .internal()
                .replications()
                .containsKey(vhost)) {
            throw ControlApiException.badRequest("vhost '" + vhost + "' has never been replicated");
        }
        try {
            resources.requireWritable();
            pairManager.get().removeRemoteUris(vhost);
            return HandlerResponse.noContent();
        } catch (LinkException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }
}

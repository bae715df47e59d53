package io.leveret.node.control.resource.bridge;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.api.BridgeOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.bridge.shovel.ShovelPlanner;
import io.leveret.node.bridge.shovel.StaticShovelPlanner;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import java.util.function.Supplier;

/** Routes that list and restart shovels. Dynamic shovels are defined through the routes for runtime parameters. */
public final class ShovelResource {
    private final ResourceContext resources;
    private final ShovelList shovels;
    private final Supplier<BridgeManager> bridges;

    public ShovelResource(ResourceContext resources, ShovelList shovels, Supplier<BridgeManager> bridges) {
        this.resources = resources;
        this.shovels = shovels;
        this.bridges = bridges;
    }

    public void addTo(Routes routes) {
        routes.add(BridgeOperations.SHOVELS, request -> HandlerResponse.ok(shovels.list(vhost -> true)))
                .add(BridgeOperations.SHOVELS_IN_VHOST, this::listInVhost)
                .add(PeerOperations.SHOVELS, request -> HandlerResponse.ok(shovels.localShovels()))
                .add(BridgeOperations.RESTART_SHOVEL, this::restart);
    }

    private HandlerResponse listInVhost(ControlRequest request) {
        VhostName vhost = request.vhost();
        resources.requireVhost(vhost);
        return HandlerResponse.ok(shovels.list(vhost::equals));
    }

    private HandlerResponse restart(ControlRequest request) {
        VhostName vhost = request.vhost();
        String name = request.pathParam("name");
        String dynamicTask = ShovelPlanner.taskName(vhost, name);
        String task =
                bridges.get().owner(dynamicTask) == null ? StaticShovelPlanner.taskName(vhost, name) : dynamicTask;
        NodeName owner = bridges.get().owner(task);
        if (owner == null) {
            throw ControlApiException.notFound();
        }
        if (!owner.equals(resources.store().localNode())) {
            return resources
                    .cluster()
                    .forward(owner, "POST", BridgeOperations.RESTART_SHOVEL.path(vhost.value(), name), new byte[0]);
        }
        if (!Await.result(bridges.get().restart(task))) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.noContent();
    }
}

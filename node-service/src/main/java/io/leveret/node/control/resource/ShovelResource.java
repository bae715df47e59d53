package io.leveret.node.control.resource;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.VhostName;
import io.leveret.node.bridge.Bridges;
import io.leveret.node.bridge.shovel.Shovels;
import io.leveret.node.bridge.shovel.StaticShovels;
import io.leveret.node.control.http.Answer;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlRefusal;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.Routes;

/** The states of the shovels. The definition of a dynamic one is a parameter of the component {@code shovel}. */
public final class ShovelResource {
    private final Resources resources;
    private final ShovelList shovels;

    public ShovelResource(Resources resources) {
        this.resources = resources;
        this.shovels = new ShovelList(resources);
    }

    public void addTo(Routes routes) {
        routes.add("GET", "shovels", request -> Answer.of(shovels.all(vhost -> true)))
                .add("GET", "shovels/{vhost}", this::ofVhost)
                .add("GET", "node/shovels", request -> Answer.of(shovels.here()))
                .add("POST", "shovels/{vhost}/{shovel}/restart", this::restart);
    }

    private Bridges bridges() {
        return resources.scope().bridges();
    }

    private Answer ofVhost(ControlRequest request) {
        VhostName vhost = request.vhost();
        resources.imageWith(vhost);
        return Answer.of(shovels.all(vhost::equals));
    }

    private Answer restart(ControlRequest request) {
        VhostName vhost = request.vhost();
        String name = request.part("shovel");
        String dynamic = Shovels.task(vhost, name);
        String task = bridges().owner(dynamic) == null ? StaticShovels.task(vhost, name) : dynamic;
        NodeName owner = bridges().owner(task);
        if (owner == null) {
            throw ControlRefusal.notFound();
        }
        if (!owner.equals(resources.scope().store().localNode())) {
            return resources
                    .cluster()
                    .forward(
                            owner,
                            "POST",
                            PercentEncoding.path("shovels", vhost.value(), name, "restart"),
                            new byte[0]);
        }
        if (!Await.result(bridges().restart(task))) {
            throw ControlRefusal.notFound();
        }
        return Answer.done();
    }
}

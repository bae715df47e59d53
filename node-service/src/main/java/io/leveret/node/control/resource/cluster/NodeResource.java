package io.leveret.node.control.resource.cluster;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.cluster.discovery.DiscoveryResponse;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.broker.SetAsideResource;
import io.leveret.node.control.spi.DiscoveryClient;
import io.leveret.node.control.spi.MemberControl;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.metrics.NodeReport;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Requests that concern this node alone: its process, and its report to the other nodes. */
public final class NodeResource {
    private final ResourceContext resources;

    public NodeResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "node", this::broker)
                .add("GET", "node/process", request -> HandlerResponse.of(state()))
                .add("POST", "node/process/start_app", this::start)
                .add("POST", "node/process/stop_app", this::stop)
                .add("POST", "node/process/force_boot", this::forceBoot)
                .add("GET", "node/process/force_boot", request -> answered(this::forceBootReport))
                .add("GET", "node/process/standing/{node}", request -> asked(request, MemberControl::standing))
                .addForOperator(
                        "GET", "node/process/opinion/{node}", request -> asked(request, MemberControl::opinionOf))
                .add("GET", DiscoveryClient.PATH, this::greet)
                .add("POST", "node/process/reset", request -> reset(resetKind(request)))
                .add("POST", "node/process/force_reset", request -> reset(MemberControl.ResetMode.FORCED))
                .add("POST", "node/process/join_cluster", this::join)
                .add("POST", "node/process/rename", this::rename)
                .addForOperator("POST", "node/process/update_cluster_nodes", this::updateMembers)
                .add(
                        "GET",
                        "node/listeners",
                        request ->
                                HandlerResponse.of(resources.scope().listeners().open()))
                .addForOperator("POST", "node/listeners/suspend", request -> suspend(true))
                .addForOperator("POST", "node/listeners/resume", request -> suspend(false))
                .add("GET", "node/report", this::report)
                .addForOperator("GET", "node/relay/{node}", this::relay)
                .addForOperator("POST", "node/relay/{node}", this::relay)
                .add("PUT", "node/memory-limit", this::limitMemory)
                .add("PUT", "node/disk-limit", this::limitDisk);
    }

    private Map<String, String> state() {
        return Map.of("state", resources.node().state());
    }

    /** The broker of this node. The request is refused as unavailable while it is stopped. */
    private HandlerResponse broker(ControlRequest request) {
        resources.scope();
        return HandlerResponse.of(state());
    }

    private HandlerResponse start(ControlRequest request) {
        return acted(resources.node()::startBroker);
    }

    private HandlerResponse stop(ControlRequest request) {
        return acted(resources.node()::stopBroker);
    }

    private HandlerResponse forceBoot(ControlRequest request) {
        return acted(resources.node()::forceBoot);
    }

    private HandlerResponse greet(ControlRequest request) {
        String member = request.query().get("of");
        return answered(() -> {
            DiscoveryResponse own = resources.node().member().greeting();
            return HandlerResponse.of(DiscoveryClient.DiscoveryJson.of(
                    member == null ? own : greetingOf(member, own.members()),
                    resources.node().member().features()));
        });
    }

    private DiscoveryResponse greetingOf(String member, List<MemberAddress> members) {
        MemberAddress address = members.stream()
                .filter(each -> each.name().value().equals(member))
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
        return Await.result(resources.greetings().ask(address.control()));
    }

    /** A question of another node about itself. */
    private HandlerResponse asked(ControlRequest request, BiFunction<MemberControl, NodeName, Object> question) {
        MemberControl member = resources.node().member();
        NodeName asking = new NodeName(request.part("node"));
        String cluster = request.query().get("cluster");
        return answered(() -> {
            if (cluster != null && request.login() == null) {
                member.calledBy(asking, cluster, request.query().get("control"));
            }
            return HandlerResponse.of(question.apply(member, asking));
        });
    }

    private HandlerResponse forceBootReport() {
        return HandlerResponse.of(resources.node().member().forceBootReport().lines().stream()
                .map(each -> Map.<String, Object>of(
                        "vhost",
                        each.queue().vhost(),
                        "name",
                        each.queue().name(),
                        "outcome",
                        each.fate().name().toLowerCase(Locale.ROOT),
                        "held",
                        each.held(),
                        "came_back",
                        each.cameBack(),
                        "may_come_twice",
                        each.mayComeTwice(),
                        "abandoned",
                        each.abandoned()))
                .toList());
    }

    private static MemberControl.ResetMode resetKind(ControlRequest request) {
        return request.flag("discard") ? MemberControl.ResetMode.DISCARDING : MemberControl.ResetMode.SAVING;
    }

    private HandlerResponse reset(MemberControl.ResetMode how) {
        return answered(() -> left(resources.node().member().reset(how)));
    }

    private HandlerResponse join(ControlRequest request) {
        String control = request.required("control").asString("");
        return answered(() -> resources
                .node()
                .member()
                .join(control, resetKind(request))
                .map(NodeResource::left)
                .orElse(HandlerResponse.of(Map.of("already_member", true))));
    }

    private HandlerResponse updateMembers(ControlRequest request) {
        String control = request.required("control").asString("");
        return acted(() -> resources.node().member().updateMembers(control));
    }

    private HandlerResponse suspend(boolean areSuspended) {
        return acted(() -> resources.scope().listeners().setSuspended(areSuspended));
    }

    private HandlerResponse rename(ControlRequest request) {
        NodeName name = new NodeName(request.required("name").asString(""));
        return acted(() -> resources.node().member().rename(name));
    }

    private static HandlerResponse left(MemberControl.ResetResult left) {
        return HandlerResponse.of(Map.of(
                "deleted_queues",
                left.deleted().stream()
                        .map(each -> Map.of("vhost", each.vhost().value(), "name", each.value()))
                        .toList(),
                "set_aside",
                left.setAside().stream().map(SetAsideResource::view).toList()));
    }

    private static HandlerResponse acted(Runnable act) {
        return answered(() -> {
            act.run();
            return HandlerResponse.done();
        });
    }

    /** Runs an action of the process. A failure is answered with its reason. */
    static HandlerResponse answered(Supplier<HandlerResponse> act) {
        try {
            return act.get();
        } catch (IllegalStateException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** Sets the memory limit: {@code {"fraction":0.4}} of the machine's memory, or {@code {"bytes":…}}. */
    private HandlerResponse limitMemory(ControlRequest request) {
        JsonNode body = request.json();
        if (body.path("fraction").isNumber()) {
            resources.scope().thresholds().memoryFraction(body.path("fraction").doubleValue());
        } else {
            resources.scope().thresholds().memoryBytes(request.required("bytes").asLong(0));
        }
        return HandlerResponse.done();
    }

    /** Sets the disk limit: {@code {"bytes":…}}, or {@code {"fraction":1.5}} of the machine's memory. */
    private HandlerResponse limitDisk(ControlRequest request) {
        JsonNode body = request.json();
        if (body.path("fraction").isNumber()) {
            resources.scope().thresholds().diskFraction(body.path("fraction").doubleValue());
        } else {
            resources.scope().thresholds().diskBytes(request.required("bytes").asLong(0));
        }
        return HandlerResponse.done();
    }

    /** Forwards a read-only request for a node whose own link to the target is broken. */
    private HandlerResponse relay(ControlRequest request) {
        String path = request.query().getOrDefault("path", "");
        String prefix = request.method().equals("GET") ? "/" : "/node/queue-list/";
        if (!path.startsWith(prefix)) {
            throw ControlApiException.badRequest("'path' must begin with " + prefix);
        }
        NodeName target = resources.cluster().others().stream()
                .filter(node -> node.value().equals(request.part("node")))
                .filter(resources.scope().peerLinks()::isConnected)
                .findFirst()
                .orElseThrow(() -> ControlApiException.unavailable("this node has no link to " + request.part("node")));
        return resources.cluster().forward(target, request.method(), path, request.body());
    }

    private HandlerResponse report(ControlRequest request) {
        String vhost = request.query().get("vhost");
        String queue = request.query().get("queue");
        VhostName name = vhost == null ? null : new VhostName(vhost);
        Selection selection = new Selection(name, name == null || queue == null ? null : new QueueName(name, queue))
                .withSamples(request);
        Set<NodeReport.Part> parts = ClusterView.parts(request.query().getOrDefault("parts", ""));
        NodeReport report = resources.cluster().local(parts, selection).join();
        return HandlerResponse.of(
                parts.contains(NodeReport.Part.SET_ASIDE) ? report.with(SetAsideResource.summary(resources)) : report);
    }
}

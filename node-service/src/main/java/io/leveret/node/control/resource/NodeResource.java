package io.leveret.node.control.resource;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.cluster.discovery.Greeting;
import io.leveret.node.control.http.Answer;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlRefusal;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.scope.DiscoveryClient;
import io.leveret.node.control.scope.MemberControl;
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
    private final Resources resources;

    public NodeResource(Resources resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "node", this::broker)
                .add("GET", "node/process", request -> Answer.of(state()))
                .add("POST", "node/process/start_app", this::start)
                .add("POST", "node/process/stop_app", this::stop)
                .add("POST", "node/process/force_boot", this::forceBoot)
                .add("GET", "node/process/force_boot", request -> answered(this::forceBootReport))
                .add("GET", "node/process/standing/{node}", request -> asked(request, MemberControl::standing))
                .addForOperator(
                        "GET", "node/process/opinion/{node}", request -> asked(request, MemberControl::opinionOf))
                .add("GET", DiscoveryClient.PATH, this::greet)
                .add("POST", "node/process/reset", request -> reset(resetKind(request)))
                .add("POST", "node/process/force_reset", request -> reset(MemberControl.Reset.FORCED))
                .add("POST", "node/process/join_cluster", this::join)
                .add("POST", "node/process/rename", this::rename)
                .addForOperator("POST", "node/process/update_cluster_nodes", this::updateMembers)
                .add(
                        "GET",
                        "node/listeners",
                        request -> Answer.of(resources.scope().listeners().open()))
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
    private Answer broker(ControlRequest request) {
        resources.scope();
        return Answer.of(state());
    }

    private Answer start(ControlRequest request) {
        return acted(resources.node()::startBroker);
    }

    private Answer stop(ControlRequest request) {
        return acted(resources.node()::stopBroker);
    }

    private Answer forceBoot(ControlRequest request) {
        return acted(resources.node()::forceBoot);
    }

    private Answer greet(ControlRequest request) {
        String member = request.query().get("of");
        return answered(() -> {
            Greeting own = resources.node().member().greeting();
            return Answer.of(DiscoveryClient.Body.of(
                    member == null ? own : greetingOf(member, own.members()),
                    resources.node().member().features()));
        });
    }

    private Greeting greetingOf(String member, List<MemberAddress> members) {
        MemberAddress address = members.stream()
                .filter(each -> each.name().value().equals(member))
                .findFirst()
                .orElseThrow(ControlRefusal::notFound);
        return Await.result(resources.greetings().ask(address.control()));
    }

    /** A question of another node about itself. */
    private Answer asked(ControlRequest request, BiFunction<MemberControl, NodeName, Object> question) {
        MemberControl member = resources.node().member();
        NodeName asking = new NodeName(request.part("node"));
        String cluster = request.query().get("cluster");
        return answered(() -> {
            if (cluster != null && request.login() == null) {
                member.calledBy(asking, cluster, request.query().get("control"));
            }
            return Answer.of(question.apply(member, asking));
        });
    }

    private Answer forceBootReport() {
        return Answer.of(resources.node().member().forceBootReport().lines().stream()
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

    private static MemberControl.Reset resetKind(ControlRequest request) {
        return request.flag("discard") ? MemberControl.Reset.DISCARDING : MemberControl.Reset.SAVING;
    }

    private Answer reset(MemberControl.Reset how) {
        return answered(() -> left(resources.node().member().reset(how)));
    }

    private Answer join(ControlRequest request) {
        String control = request.required("control").asString("");
        return answered(() -> resources
                .node()
                .member()
                .join(control, resetKind(request))
                .map(NodeResource::left)
                .orElse(Answer.of(Map.of("already_member", true))));
    }

    private Answer updateMembers(ControlRequest request) {
        String control = request.required("control").asString("");
        return acted(() -> resources.node().member().updateMembers(control));
    }

    private Answer suspend(boolean areSuspended) {
        return acted(() -> resources.scope().listeners().setSuspended(areSuspended));
    }

    private Answer rename(ControlRequest request) {
        NodeName name = new NodeName(request.required("name").asString(""));
        return acted(() -> resources.node().member().rename(name));
    }

    private static Answer left(MemberControl.Left left) {
        return Answer.of(Map.of(
                "deleted_queues",
                left.deleted().stream()
                        .map(each -> Map.of("vhost", each.vhost().value(), "name", each.value()))
                        .toList(),
                "set_aside",
                left.setAside().stream().map(SetAsideResource::view).toList()));
    }

    private static Answer acted(Runnable act) {
        return answered(() -> {
            act.run();
            return Answer.done();
        });
    }

    /** Runs an action of the process. A failure is answered with its reason. */
    static Answer answered(Supplier<Answer> act) {
        try {
            return act.get();
        } catch (IllegalStateException e) {
            throw ControlRefusal.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** Sets the memory limit: {@code {"fraction":0.4}} of the machine's memory, or {@code {"bytes":…}}. */
    private Answer limitMemory(ControlRequest request) {
        JsonNode body = request.json();
        if (body.path("fraction").isNumber()) {
            resources.scope().thresholds().memoryFraction(body.path("fraction").doubleValue());
        } else {
            resources.scope().thresholds().memoryBytes(request.required("bytes").asLong(0));
        }
        return Answer.done();
    }

    /** Sets the disk limit: {@code {"bytes":…}}, or {@code {"fraction":1.5}} of the machine's memory. */
    private Answer limitDisk(ControlRequest request) {
        JsonNode body = request.json();
        if (body.path("fraction").isNumber()) {
            resources.scope().thresholds().diskFraction(body.path("fraction").doubleValue());
        } else {
            resources.scope().thresholds().diskBytes(request.required("bytes").asLong(0));
        }
        return Answer.done();
    }

    /** Forwards a read-only request for a node whose own link to the target is broken. */
    private Answer relay(ControlRequest request) {
        String path = request.query().getOrDefault("path", "");
        String prefix = request.method().equals("GET") ? "/" : "/node/queue-list/";
        if (!path.startsWith(prefix)) {
            throw ControlRefusal.badRequest("'path' must begin with " + prefix);
        }
        NodeName target = resources.cluster().others().stream()
                .filter(node -> node.value().equals(request.part("node")))
                .filter(resources.scope().peerLinks()::isConnected)
                .findFirst()
                .orElseThrow(() -> ControlRefusal.unavailable("this node has no link to " + request.part("node")));
        return resources.cluster().forward(target, request.method(), path, request.body());
    }

    private Answer report(ControlRequest request) {
        String vhost = request.query().get("vhost");
        String queue = request.query().get("queue");
        VhostName name = vhost == null ? null : new VhostName(vhost);
        Selection selection = new Selection(name, name == null || queue == null ? null : new QueueName(name, queue))
                .withSamples(request);
        Set<NodeReport.Part> parts = ClusterView.parts(request.query().getOrDefault("parts", ""));
        NodeReport report = resources.cluster().local(parts, selection).join();
        return Answer.of(
                parts.contains(NodeReport.Part.SET_ASIDE) ? report.with(SetAsideResource.summary(resources)) : report);
    }
}

package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.view.MemberView;
import io.leveret.node.cluster.discovery.AddressAnnouncement;
import io.leveret.node.cluster.discovery.DiscoveryResponse;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.broker.SetAsideResource;
import io.leveret.node.control.spi.AlarmControl;
import io.leveret.node.control.spi.DiscoveryClient;
import io.leveret.node.control.spi.KnownMembers;
import io.leveret.node.control.spi.ListenerControl;
import io.leveret.node.control.spi.MemberControl;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.metrics.NodeReport;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Routes that concern only this node: control of its process, and its reports to other nodes. */
public final class NodeResource {
    private final ResourceContext resources;
    private final Supplier<ListenerControl> listeners;
    private final Supplier<AlarmControl> alarms;

    public NodeResource(ResourceContext resources, Supplier<ListenerControl> listeners, Supplier<AlarmControl> alarms) {
        this.resources = resources;
        this.listeners = listeners;
        this.alarms = alarms;
    }

    public void addTo(Routes routes) {
        routes.add(LocalOperations.STATE, this::brokerState)
                .add(ProcessOperations.STATE, request -> HandlerResponse.ok(state()))
                .add(ProcessOperations.START, this::start)
                .add(ProcessOperations.STOP, this::stop)
                .add(ProcessOperations.FORCE_BOOT, this::forceBoot)
                .add(ProcessOperations.FORCE_BOOT_REPORT, request -> mapErrors(this::forceBootReport))
                .add(
                        ProcessOperations.MAJORITY_REPORT,
                        request -> handlePeerQuery(request, MemberControl::majorityReport))
                .add(ProcessOperations.PEER_REPORT, this::peerReport)
                .add(ProcessOperations.DISCOVER, this::handleDiscovery)
                .add(ProcessOperations.EXCHANGE_ADDRESSES, this::exchangeAddresses)
                .add(ProcessOperations.RESET, request -> reset(resetMode(request)))
                .add(ProcessOperations.FORCE_RESET, request -> reset(MemberControl.ResetMode.FORCED))
                .add(ProcessOperations.JOIN, this::join)
                .add(ProcessOperations.RENAME, this::rename)
                .add(ProcessOperations.UPDATE_MEMBERS, this::updateMembers)
                .add(
                        LocalOperations.LISTENERS,
                        request -> HandlerResponse.ok(listeners.get().openListeners()))
                .add(LocalOperations.SUSPEND_LISTENERS, request -> setListenersSuspended(true))
                .add(LocalOperations.RESUME_LISTENERS, request -> setListenersSuspended(false))
                .add(PeerOperations.REPORT, this::report)
                .add(PeerOperations.RELAY_GET, this::relay)
                .add(PeerOperations.RELAY_POST, this::relay)
                .add(LocalOperations.SET_MEMORY_LIMIT, this::setMemoryLimit)
                .add(LocalOperations.SET_DISK_LIMIT, this::setDiskLimit);
    }

    private Map<String, String> state() {
        return Map.of("state", resources.node().state());
    }

    /** Returns the state of this node's broker, or 503 while it is stopped. */
    private HandlerResponse brokerState(ControlRequest request) {
        resources.store(); // responds with 503 while the broker is stopped
        return HandlerResponse.ok(state());
    }

    private HandlerResponse start(ControlRequest request) {
        return runAction(resources.node()::startBroker);
    }

    private HandlerResponse stop(ControlRequest request) {
        return runAction(resources.node()::stopBroker);
    }

    private HandlerResponse forceBoot(ControlRequest request) {
        return runAction(resources.node()::forceBoot);
    }

    private HandlerResponse handleDiscovery(ControlRequest request) {
        String member = request.query().get("of");
        MemberControl control = resources.node().memberControl();
        return mapErrors(() -> HandlerResponse.ok(DiscoveryClient.DiscoveryJson.of(
                member == null ? control.discoveryResponse() : discoverMember(member, control.knownMembers()),
                control.requiredFeatures())));
    }

    private HandlerResponse exchangeAddresses(ControlRequest request) {
        AddressAnnouncement announcement = request.json().isEmpty() ? null : request.json(AddressAnnouncement.class);
        return HandlerResponse.ok(resources.node().memberControl().exchangeAddresses(announcement));
    }

    private DiscoveryResponse discoverMember(String member, KnownMembers known) {
        String address = Stream.concat(Stream.of(known.self()), known.others().stream())
                .filter(view -> view.name().equals(member))
                .findFirst()
                .map(MemberView::control)
                .orElseThrow(ControlApiException::notFound);
        return Await.result(resources.discoveryClient().discover(address));
    }

    /** Handles a request in which a peer queries what this node has recorded about that peer's membership. */
    private HandlerResponse handlePeerQuery(ControlRequest request, BiFunction<MemberControl, NodeName, Object> query) {
        MemberControl member = resources.node().memberControl();
        NodeName requester = new NodeName(request.pathParam("node"));
        String cluster = request.query().get("cluster");
        return mapErrors(() -> {
            if (cluster != null && request.login() == null) {
                member.onPeerRequest(requester, cluster, request.query().get("control"));
            }
            return HandlerResponse.ok(query.apply(member, requester));
        });
    }

    private HandlerResponse peerReport(ControlRequest request) {
        return handlePeerQuery(request, (member, node) -> member.peerReport(node, request.flag("linearizable")));
    }

    private HandlerResponse forceBootReport() {
        return HandlerResponse.ok(resources.node().memberControl().forceBootReport().lines().stream()
                .map(line -> Map.<String, Object>of(
                        "vhost",
                        line.queue().vhost(),
                        "name",
                        line.queue().name(),
                        "outcome",
                        line.outcome().name().toLowerCase(Locale.ROOT),
                        "held",
                        line.storedMessages(),
                        "came_back",
                        line.restoredMessages(),
                        "may_come_twice",
                        line.possibleDuplicates(),
                        "abandoned",
                        line.setAsideMessages()))
                .toList());
    }

    private static MemberControl.ResetMode resetMode(ControlRequest request) {
        return request.flag("discard") ? MemberControl.ResetMode.DISCARDING : MemberControl.ResetMode.SAVING;
    }

    private HandlerResponse reset(MemberControl.ResetMode mode) {
        return mapErrors(() -> toResetResponse(resources.node().memberControl().reset(mode)));
    }

    private HandlerResponse join(ControlRequest request) {
        String address = request.requiredField("control").asString("");
        return mapErrors(() -> resources
                .node()
                .memberControl()
                .join(address, resetMode(request))
                .map(NodeResource::toResetResponse)
                .orElse(HandlerResponse.ok(Map.of("already_member", true))));
    }

    private HandlerResponse updateMembers(ControlRequest request) {
        String address = request.requiredField("control").asString("");
        return runAction(() -> resources.node().memberControl().updateMembers(address));
    }

    private HandlerResponse setListenersSuspended(boolean isSuspended) {
        return runAction(() -> Await.result(listeners.get().setSuspended(isSuspended)));
    }

    private HandlerResponse rename(ControlRequest request) {
        NodeName name = new NodeName(request.requiredField("name").asString(""));
        return runAction(() -> resources.node().memberControl().rename(name));
    }

    private static HandlerResponse toResetResponse(MemberControl.ResetResult result) {
        return HandlerResponse.ok(Map.of(
                "deleted_queues",
                result.deletedQueues().stream()
                        .map(queue -> Map.of("vhost", queue.vhost().value(), "name", queue.value()))
                        .toList(),
                "set_aside",
                result.setAside().stream().map(SetAsideResource::view).toList()));
    }

    private static HandlerResponse runAction(Runnable action) {
        return mapErrors(() -> {
            action.run();
            return HandlerResponse.noContent();
        });
    }

    /** Runs the action, and maps an {@link IllegalStateException} to a 400 error with the same message. */
    static HandlerResponse mapErrors(Supplier<HandlerResponse> action) {
        try {
            return action.get();
        } catch (IllegalStateException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** Sets the memory limit: {@code {"fraction":0.4}} of the machine's memory, or {@code {"bytes":…}}. */
    private HandlerResponse setMemoryLimit(ControlRequest request) {
        JsonNode body = request.json();
        if (body.path("fraction").isNumber()) {
            alarms.get().setMemoryLimitFraction(body.path("fraction").doubleValue());
        } else {
            alarms.get().setMemoryLimitBytes(request.requiredField("bytes").asLong(0));
        }
        return HandlerResponse.noContent();
    }

    /** Sets the minimum free disk space: {@code {"bytes":…}}, or {@code {"fraction":1.5}} times the machine's RAM. */
    private HandlerResponse setDiskLimit(ControlRequest request) {
        JsonNode body = request.json();
        if (body.path("fraction").isNumber()) {
            alarms.get().setDiskLimitFraction(body.path("fraction").doubleValue());
        } else {
            alarms.get().setDiskLimitBytes(request.requiredField("bytes").asLong(0));
        }
        return HandlerResponse.noContent();
    }

    /** Forwards a read-only request to the node named in the path, for a peer that cannot reach that node directly. */
    private HandlerResponse relay(ControlRequest request) {
        String path = request.query().getOrDefault("path", "");
        String prefix = request.method().equals("GET") ? "/" : "/node/queue-list/";
        if (!path.startsWith(prefix)) {
            throw ControlApiException.badRequest("'path' must begin with " + prefix);
        }
        NodeName target = resources.cluster().otherLiveNodes().stream()
                .filter(node -> node.value().equals(request.pathParam("node")))
                .filter(resources.cluster().peerLinks()::isConnected)
                .findFirst()
                .orElseThrow(
                        () -> ControlApiException.unavailable("this node has no link to " + request.pathParam("node")));
        return resources.cluster().forward(target, request.method(), path, request.body());
    }

    private HandlerResponse report(ControlRequest request) {
        String vhost = request.query().get("vhost");
        String queue = request.query().get("queue");
        VhostName name = vhost == null ? null : new VhostName(vhost);
        Selection selection = new Selection(name, name == null || queue == null ? null : new QueueName(name, queue))
                .withSamples(request);
        Set<NodeReport.Part> parts = ClusterView.parseParts(request.query().getOrDefault("parts", ""));
        NodeReport report = resources.cluster().localReport(parts, selection).join();
        return HandlerResponse.ok(
                parts.contains(NodeReport.Part.SET_ASIDE)
                        ? report.withSetAside(SetAsideResource.summary(resources))
                        : report);
    }
}

package io.leveret.node.control.resource.broker;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.Values;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.MoveView;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.AuthorizationPendingException;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Moves, dead-letters and requeues the messages of a queue: see docs/operating/management-ui.md. */
public final class MoveResource {
    private static final String NOBODY = "";
    private static final String AUTHOR = "author";
    private static final List<String> ACTIONS = List.of(MoveRequest.MOVE, MoveRequest.DEAD_LETTER, MoveRequest.REQUEUE);

    private final ResourceContext resources;

    public MoveResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("POST", "queues/{vhost}/{queue}/moves", this::start)
                .add(
                        "GET",
                        "queues/{vhost}/{queue}/moves",
                        request -> HandlerResponse.of(all(request, new RequestForwarder(resources.cluster()))))
                .add("DELETE", "queues/{vhost}/{queue}/moves", this::cancel)
                .add(
                        "GET",
                        "node/moves/{vhost}/{queue}",
                        request -> HandlerResponse.of(resources.scope().moves().from(readable(request))))
                .add("DELETE", "node/moves/{vhost}/{queue}", this::cancelHere);
    }

    private QueueName readable(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        resources.rights(request).readQueue(name);
        return name;
    }

    private HandlerResponse start(ControlRequest request) {
        QueueName name = readable(request);
        String action = request.json().path("action").asString("");
        if (!ACTIONS.contains(action)) {
            throw ControlApiException.badRequest(Values.invalid("action", action, "one of " + ACTIONS));
        }
        MoveRequest asked = request.json(MoveRequest.class);
        Login author = author(request);
        checkRights(resources.rightsOf(author), name, asked);
        RequestForwarder nodes = new RequestForwarder(resources.cluster());
        QueuePlacement queue = nodes.queue(name);
        String fault = fault(asked, name, nodes.image());
        if (fault != null) {
            throw ControlApiException.badRequest(fault);
        }
        String path = PercentEncoding.path("queues", request.part("vhost"), request.part("queue"), "moves")
                + (author == null
                        ? ""
                        : "?" + AUTHOR + "="
                                + PercentEncoding.encode(resources.tickets().caller(author)));
        return nodes.at(nodes.leader(queue), request, path, () -> startHere(queue, asked, author));
    }

    /** A node hands a request over as the operator, and names the user in the query. */
    private @Nullable Login author(ControlRequest request) {
        String named = request.query().get(AUTHOR);
        return request.login() != null || named == null
                ? request.login()
                : resources.tickets().login(named);
    }

    private static void checkRights(PermissionChecker rights, QueueName source, MoveRequest asked) {
        rights.readQueue(source);
        // Every reader may send messages to the dead-letter exchange, by rejecting them.
        if (asked.destination() != null || !asked.action().equals(MoveRequest.DEAD_LETTER)) {
            rights.publish(new ExchangeName(source.vhost(), ""));
        }
    }

    private static @Nullable String refusal(PermissionChecker rights, QueueName source, MoveRequest asked) {
        try {
            checkRights(rights, source, asked);
            return null;
        } catch (AccessRefusedException e) {
            return e.getMessage();
        } catch (AuthorizationPendingException e) {
            return null; // it was allowed a moment ago, and a later round gets the answer
        }
    }

    private static @Nullable String fault(MoveRequest asked, QueueName source, ClusterImage image) {
        Integer count = asked.count();
        String destination = asked.destination();
        if (count != null && count < 1) {
            return "the count must be 1 or more. Leave it out to move all ready messages";
        }
        if (asked.action().equals(MoveRequest.REQUEUE)) {
            return destination == null
                    ? null
                    : "requeue takes no destination, because each dead letter names its queue";
        }
        if (destination == null && asked.action().equals(MoveRequest.MOVE)) {
            return "a destination queue is required";
        }
        if (destination == null) {
            return isDeadLettering(source, image)
                    ? null
                    : "queue " + source + " has no dead-letter exchange. Name a queue as the destination";
        }
        if (QueueKind.of(destination).isInternal()) {
            return "queue '" + destination + "' is internal. Name another one";
        }
        if (destination.equals(source.value())) {
            return "the destination is the queue itself. Name another one";
        }
        return !destination.isEmpty()
                        && ShortString.fits(destination)
                        && image.placement(new QueueName(source.vhost(), destination)) != null
                ? null
                : "destination queue '" + destination + "' not found in vhost '" + source.vhost()
                        + "'. Declare it first";
    }

    private static boolean isDeadLettering(QueueName name, ClusterImage image) {
        QueueDefinition queue = Objects.requireNonNull(image.definitions().queue(name));
        EffectivePolicy policy = ClusterView.policies(image, name.vhost()).forQueue(queue);
        return QueueSettings.of(queue.arguments(), policy.definition()).isDeadLettering();
    }

    private HandlerResponse startHere(QueuePlacement queue, MoveRequest asked, @Nullable Login author) {
        ControlContext scope = resources.scope();
        PermissionChecker rights = author == null
                ? resources.rightsOf(null)
                : scope.authenticator().rightsOf(author);
        VirtualHost vhost = resources.vhost(queue.queue().vhost());
        QueueHandle source = Await.result(vhost.openQueue(queue.queue().value(), NOBODY));
        long ready = Await.result(source.counts()).ready();
        SerialExecutor loop = Objects.requireNonNullElse(scope.replicas().loop(queue), scope.executor());
        try {
            MoveView move =
                    scope.moves().start(vhost, source, asked, ready, loop, () -> refusal(rights, queue.queue(), asked));
            return new HandlerResponse(201, move, Map.of());
        } catch (BrokerException busy) {
            throw ControlApiException.badRequest(String.valueOf(busy.getMessage()));
        }
    }

    /** Asks every node, because a move stays on its node when the leader moves away. The newest comes first. */
    private List<MoveView> all(ControlRequest request, RequestForwarder nodes) {
        QueueName name = nodes.queue(readable(request)).queue();
        List<MoveView> all = resources
                .cluster()
                .ofAllNodes(resources.scope().moves().from(name), localPath(request), MoveView.class);
        all.sort(Comparator.comparingLong(MoveView::startedAtMillis).reversed());
        return all;
    }

    private HandlerResponse cancel(ControlRequest request) {
        RequestForwarder nodes = new RequestForwarder(resources.cluster());
        for (MoveView each : all(request, nodes)) {
            if (!each.hasEnded()) {
                nodes.at(new NodeName(each.node()), request, localPath(request), () -> cancelHere(request));
            }
        }
        return HandlerResponse.done();
    }

    private HandlerResponse cancelHere(ControlRequest request) {
        resources.scope().moves().cancel(readable(request));
        return HandlerResponse.done();
    }

    private static String localPath(ControlRequest request) {
        return PercentEncoding.path("node", "moves", request.part("vhost"), request.part("queue"));
    }
}

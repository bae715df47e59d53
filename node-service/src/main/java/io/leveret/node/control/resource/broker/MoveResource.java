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

/** Routes that move, dead-letter and requeue a queue's messages: see docs/operating/messages.md. */
public final class MoveResource {
    private static final String NO_OWNER = "";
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
                        request -> HandlerResponse.ok(listMoves(request, new RequestForwarder(resources.cluster()))))
                .add("DELETE", "queues/{vhost}/{queue}/moves", this::cancel)
                .add(
                        "GET",
                        "node/moves/{vhost}/{queue}",
                        request ->
                                HandlerResponse.ok(resources.context().moves().movesFrom(readableQueue(request))))
                .add("DELETE", "node/moves/{vhost}/{queue}", this::cancelLocally);
    }

    private QueueName readableQueue(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        resources.permissions(request).checkReadQueue(name);
        return name;
    }

    private HandlerResponse start(ControlRequest request) {
        QueueName name = readableQueue(request);
        String action = request.json().path("action").asString("");
        if (!ACTIONS.contains(action)) {
            throw ControlApiException.badRequest(Values.invalid("action", action, "one of " + ACTIONS));
        }
        MoveRequest spec = request.json(MoveRequest.class);
        Login author = author(request);
        checkPermissions(resources.permissionsOf(author), name, spec);
        RequestForwarder forwarder = new RequestForwarder(resources.cluster());
        QueuePlacement queue = forwarder.requireQueue(name);
        String error = validate(spec, name, forwarder.image());
        if (error != null) {
            throw ControlApiException.badRequest(error);
        }
        String path = PercentEncoding.path("queues", request.pathParam("vhost"), request.pathParam("queue"), "moves")
                + (author == null
                        ? ""
                        : "?" + AUTHOR + "="
                                + PercentEncoding.encode(resources.tickets().encodeCaller(author)));
        return forwarder.handleOrForward(
                forwarder.requireLeader(queue), request, path, () -> startLocally(queue, spec, author));
    }

    /** Returns the user who requested the move. If another node forwarded the request, that is in the query string. */
    private @Nullable Login author(ControlRequest request) {
        String encoded = request.query().get(AUTHOR);
        return request.login() != null || encoded == null
                ? request.login()
                : resources.tickets().decodeCaller(encoded);
    }

    private static void checkPermissions(PermissionChecker permissions, QueueName source, MoveRequest spec) {
        permissions.checkReadQueue(source);
        // Dead-lettering needs no write permission, because any reader can cause it by rejecting messages.
        if (spec.destination() != null || !spec.action().equals(MoveRequest.DEAD_LETTER)) {
            permissions.checkPublish(new ExchangeName(source.vhost(), ""));
        }
    }

    private static @Nullable String accessError(PermissionChecker permissions, QueueName source, MoveRequest spec) {
        try {
            checkPermissions(permissions, source, spec);
            return null;
        } catch (AccessRefusedException e) {
            return e.getMessage();
        } catch (AuthorizationPendingException e) {
            return null; // allowed recently; the next periodic check will see the auth backend's response
        }
    }

    private static @Nullable String validate(MoveRequest spec, QueueName source, ClusterImage image) {
        Integer count = spec.count();
        String destination = spec.destination();
        if (count != null && count < 1) {
            return "the count must be 1 or more. Leave it out to move all ready messages";
        }
        if (spec.action().equals(MoveRequest.REQUEUE)) {
            return destination == null
                    ? null
                    : "requeue takes no destination, because each dead letter names its queue";
        }
        if (destination == null && spec.action().equals(MoveRequest.MOVE)) {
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
        EffectivePolicy policy = ClusterView.policyMatcher(image, name.vhost()).forQueue(queue);
        return QueueSettings.of(queue.arguments(), policy.definition()).hasDeadLetterExchange();
    }

    private HandlerResponse startLocally(QueuePlacement queue, MoveRequest spec, @Nullable Login author) {
        ControlContext context = resources.context();
        PermissionChecker permissions = author == null
                ? resources.permissionsOf(null)
                : context.authenticator().checkerFor(author);
        VirtualHost vhost = resources.vhost(queue.queue().vhost());
        QueueHandle source = Await.result(vhost.openQueue(queue.queue().value(), NO_OWNER));
        long ready = Await.result(source.counts()).ready();
        SerialExecutor loop = Objects.requireNonNullElse(context.replicas().eventLoop(queue), context.executor());
        try {
            MoveView move = context.moves()
                    .start(vhost, source, spec, ready, loop, () -> accessError(permissions, queue.queue(), spec));
            return new HandlerResponse(201, move, Map.of());
        } catch (BrokerException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** Lists moves of messages out of the queue, newest first. Queries all nodes, as the leader may have changed. */
    private List<MoveView> listMoves(ControlRequest request, RequestForwarder forwarder) {
        QueueName name = forwarder.requireQueue(readableQueue(request)).queue();
        List<MoveView> moves = resources
                .cluster()
                .collectAll(resources.context().moves().movesFrom(name), localPath(request), MoveView.class);
        moves.sort(Comparator.comparingLong(MoveView::startedAtMillis).reversed());
        return moves;
    }

    private HandlerResponse cancel(ControlRequest request) {
        RequestForwarder forwarder = new RequestForwarder(resources.cluster());
        for (MoveView move : listMoves(request, forwarder)) {
            if (!move.hasEnded()) {
                forwarder.handleOrForward(
                        new NodeName(move.node()), request, localPath(request), () -> cancelLocally(request));
            }
        }
        return HandlerResponse.noContent();
    }

    private HandlerResponse cancelLocally(ControlRequest request) {
        resources.context().moves().cancel(readableQueue(request));
        return HandlerResponse.noContent();
    }

    private static String localPath(ControlRequest request) {
        return PercentEncoding.path("node", "moves", request.pathParam("vhost"), request.pathParam("queue"));
    }
}

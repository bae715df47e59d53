package io.leveret.node.control.resource.broker;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.Values;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.control.MessageFilter;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.MoveView;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.AuthorizationPendingException;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.browse.MessageIdFormat;
import io.leveret.node.broker.browse.QueueReader;
import io.leveret.node.broker.browse.QueueReader.Range;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.move.MessageMoveManager;
import io.leveret.node.broker.move.MessageTaker;
import io.leveret.node.broker.move.MoveSubject;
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
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Routes that move, dead-letter, requeue and delete a queue's messages: see docs/operating/messages.md. */
public final class MoveResource {
    private static final String NO_OWNER = "";
    private static final String AUTHOR = "author";

    /** A dry run is polled so often before the response, so that a short one needs no second request. */
    private static final int DRY_RUN_POLLS = 100;

    private static final long DRY_RUN_POLL_MILLIS = 10;

    private final ResourceContext resources;
    private final Supplier<MessageMoveManager> moveManager;
    private final Supplier<Authenticator> authenticator;
    private final Supplier<LocalLeaders> leaders;
    private final Supplier<SerialExecutor> executor;

    public MoveResource(
            ResourceContext resources,
            Supplier<MessageMoveManager> moveManager,
            Supplier<Authenticator> authenticator,
            Supplier<LocalLeaders> leaders,
            Supplier<SerialExecutor> executor) {
        this.resources = resources;
        this.moveManager = moveManager;
        this.authenticator = authenticator;
        this.leaders = leaders;
        this.executor = executor;
    }

    public void addTo(Routes routes) {
        routes.add(MessageOperations.MOVE, this::start)
                .add(MessageOperations.EXTENDED_MOVE, this::start)
                .add(
                        MessageOperations.MOVES,
                        request -> HandlerResponse.ok(listMoves(request, new RequestForwarder(resources.cluster()))))
                .add(MessageOperations.CANCEL_MOVE, this::cancel)
                .add(
                        PeerOperations.MOVES,
                        request -> HandlerResponse.ok(moveManager.get().movesFrom(readableQueue(request))))
                .add(PeerOperations.CANCEL_MOVE, this::cancelLocally);
    }

    private QueueName readableQueue(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        resources.permissions(request).checkReadQueue(name);
        return name;
    }

    private HandlerResponse start(ControlRequest request) {
        QueueName name = readableQueue(request);
        String action = request.json().path("action").asString("");
        if (!MoveRequest.ACTIONS.contains(action)) {
            throw ControlApiException.badRequest(Values.invalid("action", action, "one of " + MoveRequest.ACTIONS));
        }
        MoveRequest.checkFields(Json.toMap(request.json()));
        BrowseResource.parseFilter(request.json()); // first, because a mapping error would quote the search terms
        MoveRequest spec = request.json(MoveRequest.class);
        Login author = author(request);
        checkPermissions(resources.permissionsOf(author), name, spec);
        RequestForwarder forwarder = new RequestForwarder(resources.cluster());
        QueuePlacement queue = forwarder.requireQueue(name);
        String error = validateSelection(spec);
        error = error == null ? validateDestination(spec, name, forwarder.image()) : error;
        if (error != null) {
            throw ControlApiException.badRequest(error);
        }
        String path = MessageOperations.move(request.pathParam("vhost"), request.pathParam("name"), spec)
                        .path()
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
        // Deleting needs none, like a purge.
        if (spec.destination() != null
                || !List.of(MoveRequest.DEAD_LETTER, MoveRequest.DELETE).contains(spec.action())) {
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

    private static @Nullable String validateSelection(MoveRequest spec) {
        Integer count = spec.count();
        Integer rate = spec.rate();
        List<String> ids = spec.ids();
        MessageFilter filter = spec.filter();
        if (count != null && count < 1) {
            return "the count must be 1 or more. Leave it out to move all ready messages";
        } else if (rate != null && rate < 1) {
            return "the rate must be 1 or more messages per second. Leave it out for no limit";
        } else if (ids != null && (ids.isEmpty() || ids.size() > MoveRequest.MAX_IDS)) {
            return "ids must have 1 to " + MoveRequest.MAX_IDS + " elements. Use a filter for more";
        } else if (spec.lastId() != null && (filter == null || ids != null)) {
            return "last_id limits a filter. Add one, and leave out ids";
        } else if (filter != null && filter.isEmpty()) {
            return "the filter has no condition. Leave it out to move all ready messages";
        }
        return spec.action().equals(MoveRequest.DELETE) && !spec.isSelective() && count == null
                ? "delete needs ids, a filter or a count. To delete all ready messages, purge the queue"
                : null;
    }

    private static @Nullable String validateDestination(MoveRequest spec, QueueName source, ClusterImage image) {
        String destination = spec.destination();
        if (spec.action().equals(MoveRequest.DELETE)) {
            return destination == null ? null : "delete takes no destination";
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

    private HandlerResponse startLocally(QueuePlacement queue, MoveRequest requested, @Nullable Login author) {
        PermissionChecker permissions = author == null
                ? resources.permissionsOf(null)
                : authenticator.get().checkerFor(author);
        VirtualHost vhost = resources.vhost(queue.queue().vhost());
        QueueHandle source = Await.result(vhost.openQueue(queue.queue().value(), NO_OWNER));
        MoveRequest spec = withLastId(requested, queue);
        MoveSubject subject =
                spec.isSelective() || spec.isDryRun() ? select(source, queue, spec) : backlog(source, queue);
        SerialExecutor loop = Objects.requireNonNullElse(leaders.get().eventLoop(queue), executor.get());
        try {
            MoveView move = moveManager
                    .get()
                    .start(vhost, subject, spec, loop, () -> accessError(permissions, queue.queue(), spec));
            return new HandlerResponse(201, spec.isDryRun() ? awaitBriefly(queue.queue(), move) : move, Map.of());
        } catch (BrokerException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** Records where a dry run's filter ends, so that its confirmation can exclude later messages. */
    private MoveRequest withLastId(MoveRequest spec, QueuePlacement queue) {
        if (!spec.isDryRun() || spec.filter() == null || spec.ids() != null || spec.lastId() != null) {
            return spec;
        }
        MessageId lastId = MessageScan.await(leaders.get().reader(queue).list(Range.ALL, 0))
                .until();
        return spec.withLastId(new MessageIdFormat(queue.incarnation()).format(lastId));
    }

    /** Limits a move from the head of the queue to the messages that it has now. */
    private MoveSubject backlog(QueueHandle source, QueuePlacement queue) {
        long readyCount = Await.result(source.counts()).ready();
        QueueReader reader = leaders.get().reader(queue);
        MessageId lastId = MessageScan.await(reader.list(Range.ALL, 0)).until();
        QueueDefinition definition = resources.store().image().queue(queue.queue());
        boolean hasPriorities =
                definition != null && QueueSettings.of(definition, Map.of()).maxPriority() > 0;
        return MoveSubject.of(source, readyCount, new MoveSubject.Backlog(lastId, hasPriorities));
    }

    /** Limits a move to the given ids, or to the messages that the queue has now. */
    private MoveSubject select(QueueHandle source, QueuePlacement queue, MoveRequest spec) {
        QueueReader reader = leaders.get().reader(queue);
        MessageTaker taker = leaders.get().taker(queue);
        MessageIdFormat format = new MessageIdFormat(queue.incarnation());
        List<String> ids = spec.ids();
        String lastId = spec.lastId();
        if (ids == null) {
            QueueReader.Slice start = MessageScan.await(reader.list(Range.ALL, 0));
            MessageId until =
                    lastId == null ? start.until() : Collections.min(List.of(start.until(), format.parse(lastId)));
            return MoveSubject.of(
                    source, start.total(), new MoveSubject.Selection(reader, taker, new Range(null, 0, until, null)));
        }
        NavigableSet<MessageId> parsed = new TreeSet<>();
        ids.forEach(id -> parsed.add(format.parse(String.valueOf(id))));
        return MoveSubject.of(
                source,
                parsed.size(),
                new MoveSubject.Selection(reader, taker, new Range(null, 0, parsed.last(), parsed)));
    }

    private MoveView awaitBriefly(QueueName queue, MoveView started) {
        MoveView move = started;
        for (int poll = 0; poll < DRY_RUN_POLLS && !move.hasEnded(); poll++) {
            Await.sleepMillis(DRY_RUN_POLL_MILLIS);
            move = moveManager.get().movesFrom(queue).stream()
                    .filter(view -> view.id().equals(started.id()))
                    .findAny()
                    .orElse(move);
        }
        return move;
    }

    /** Lists moves of messages out of the queue, newest first. Queries all nodes, as the leader may have changed. */
    private List<MoveView> listMoves(ControlRequest request, RequestForwarder forwarder) {
        QueueName name = forwarder.requireQueue(readableQueue(request)).queue();
        List<MoveView> moves =
                resources.cluster().collectAll(moveManager.get().movesFrom(name), localPath(request), MoveView.class);
        Map<String, Long> offsets = resources.cluster().clockOffsets();
        moves.replaceAll(move -> move.minusClockOffset(offsets.getOrDefault(move.node(), 0L)));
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
        moveManager.get().cancel(readableQueue(request));
        return HandlerResponse.noContent();
    }

    private static String localPath(ControlRequest request) {
        return PeerOperations.MOVES.path(request.pathParam("vhost"), request.pathParam("name"));
    }
}

package io.leveret.node.control.resource.broker;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.SavedMessage;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.QueuePage;
import io.leveret.node.cluster.replication.RestorePage;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.ControlContext;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reads the messages of a queue page by page, and puts such pages into a queue. Only for the operator. */
public final class BackupResource {
    /** A larger body is read in parts. */
    private static final int PART_BYTES = 16 << 20;
    /** For callers that know no parts. They restore a message in one request, which takes 64 MiB of Base64. */
    private static final int WHOLE_BYTES_MAX = 32 << 20;

    private static final int GONE = 410;

    private final ResourceContext resources;
    private final BodyAssembler partial = new BodyAssembler();

    public BackupResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("POST", "backup/{vhost}/{queue}/read", request -> whileItExists(request, this::read))
                .add("POST", "backup/{vhost}/{queue}/restore", request -> whileItExists(request, this::restore))
                .add("POST", "backup/{vhost}/{queue}/write", this::write);
    }

    /** @param next the body of the request for the next page; null after the last */
    record Page(List<BackupMessage> messages, QueuePage.@Nullable Cursor next) {}

    private QueuePlacement placement(ControlRequest request) {
        if (request.login() != null) {
            throw ControlApiException.accessRefused();
        }
        QueuePlacement queue =
                Await.result(resources.writable().store().clusterUpToDate()).placement(QueueResource.name(request));
        if (queue == null) {
            throw gone();
        }
        return queue;
    }

    /** A queue that is deleted during a request fails it in many ways, which all mean that it is gone. */
    private HandlerResponse whileItExists(
            ControlRequest request, BiFunction<ControlRequest, QueuePlacement, HandlerResponse> action) {
        QueuePlacement queue = placement(request);
        try {
            return action.apply(request, queue);
        } catch (ControlApiException e) {
            throw e.status() == GONE || placement(request).incarnation() != queue.incarnation() ? gone() : e;
        }
    }

    /** Not 404, which a node answers that does not know backups. */
    private static ControlApiException gone() {
        return new ControlApiException(GONE, "gone", "the queue no longer exists");
    }

    /** The answer of the queue's leader; null if that is this node. @param action the end of the path, with its query */
    private @Nullable HandlerResponse forwarded(
            ControlRequest request, QueuePlacement queue, String action, byte[] body) {
        NodeName leader = queue.leader();
        if (leader == null) {
            throw ControlApiException.unavailable("it has no leader");
        }
        String path = PercentEncoding.path("backup", request.part("vhost"), request.part("queue")) + "/" + action;
        if (leader.equals(resources.scope().store().localNode())) {
            return null;
        }
        HandlerResponse answer = resources.cluster().forward(leader, "POST", path, body);
        // leveretctl would take this reason for that of the node it asked, and give up.
        if (answer.body() instanceof JsonNode json
                && json.path("reason").asString("").equals(ResourceContext.STOPPED)) {
            throw ControlApiException.unavailable(
                    "the broker of its leader " + leader + " is stopped or still starting");
        }
        return answer;
    }

    private HandlerResponse read(ControlRequest request, QueuePlacement queue) {
        resources.require(Feature.QUEUE_BACKUP);
        String offset = request.query().get("offset");
        if (offset != null && !offset.matches("[0-9]{1,9}")) {
            throw ControlApiException.badRequest("invalid offset (expected a number of bytes)");
        }
        QueuePage.Cursor from =
                request.json().isEmpty() ? QueuePage.Cursor.first(queue) : request.json(QueuePage.Cursor.class);
        if (from.incarnation() != queue.incarnation()) {
            throw gone();
        }
        HandlerResponse theirs =
                forwarded(request, queue, offset == null ? "read" : "read?offset=" + offset, Json.bytes(from));
        if (theirs != null) {
            return theirs;
        }
        ControlContext scope = resources.scope();
        QueuePage page = page(scope, queue, from);
        long bytes = page.messages().stream()
                .mapToLong(each -> each.message().memoryBytes())
                .sum();
        if (!request.memory().take(bytes)) {
            throw ControlApiException.unavailable("too many large requests are in progress");
        }
        QueueDefinition definition = scope.store().image().queue(queue.queue());
        boolean isForDelays = definition != null && DelayQueue.isOne(definition);
        return HandlerResponse.of(new Page(
                page.messages().stream()
                        .map(each -> shown(each.message(), isForDelays ? each.expiresAtMillis() : null, offset))
                        .toList(),
                page.next()));
    }

    /** The leader of a queue that was just declared may not be open yet, and any leader can give the first page. */
    private static QueuePage page(ControlContext scope, QueuePlacement queue, QueuePage.Cursor from) {
        return Await.result(scope.replicas().page(from).exceptionally(fault -> {
            Throwable cause = Causes.unwrap(fault);
            boolean mayRecover = from.epoch() == queue.epoch() || from.after().equals(MessageId.ZERO);
            throw QueuePage.LEADER_CHANGED.equals(cause.getMessage()) && mayRecover
                    ? ControlApiException.unavailable("its leader is changing")
                    : new CompletionException(cause);
        }));
    }

    private static BackupMessage shown(Message message, @Nullable Long due, @Nullable String offset) {
        if (offset != null) {
            return BackupMessage.of(message, due, Integer.parseInt(offset), PART_BYTES);
        }
        if (message.body().length > WHOLE_BYTES_MAX) {
            throw ControlApiException.badRequest("it has a message of " + message.body().length
                    + " bytes. Upgrade leveretctl and all nodes to copy messages of more than " + WHOLE_BYTES_MAX);
        }
        return BackupMessage.of(message, due, 0, WHOLE_BYTES_MAX);
    }

    /** See {@link RestorePage}. A part of a large message comes alone. */
    record RestoreRequest(
            long restore, long first, @Nullable List<BackupMessage> messages) {}

    private HandlerResponse restore(ControlRequest request, QueuePlacement queue) {
        HandlerResponse theirs = forwarded(request, queue, "restore", request.body());
        if (theirs != null) {
            return theirs;
        }
        ControlContext scope = resources.scope();
        RestoreRequest asked = request.json(RestoreRequest.class);
        RestorePage page = new RestorePage(asked.restore, asked.first, whole(asked, queue, scope));
        return HandlerResponse.of(Await.result(scope.replicas()
                .restore(queue, page)
                .exceptionally(fault -> {
                    Throwable cause = fault.getCause() == null ? fault : fault.getCause();
                    throw cause instanceof QueueUnavailableException
                            ? ControlApiException.unavailable(String.valueOf(cause.getMessage()))
                            : new CompletionException(cause);
                })));
    }

    private List<SavedMessage> whole(RestoreRequest asked, QueuePlacement queue, ControlContext scope) {
        List<BackupMessage> messages = asked.messages;
        if (messages == null || messages.isEmpty()) {
            return List.of();
        }
        unblockedPath(queue.queue());
        if (messages.stream().allMatch(each -> each.part() == null)) {
            return messages.stream().map(each -> each.with(each.bytes())).toList();
        }
        BackupMessage only = messages.get(0);
        BackupMessage.Part part = only.part();
        if (part == null || messages.size() > 1) {
            throw ControlApiException.badRequest("a part of a message must be alone in its request");
        }
        BodyAssembler.MessageKey owner = new BodyAssembler.MessageKey(queue.incarnation(), asked.restore, asked.first);
        byte[] body = partial.add(owner, part, only.bytes(), scope);
        return body == null ? List.of() : List.of(only.with(body));
    }

    private PublishPath unblockedPath(QueueName queue) {
        PublishPath path = resources.vhost(queue.vhost()).path(PublishSource.RESTORE);
        MessageResource.refuseIfBlocked(path);
        return path;
    }

    /** Publishes the messages, under the limits of the queue. The leveretctl of release 0.3.0 restores in this way. */
    private HandlerResponse write(ControlRequest request) {
        QueueName name = placement(request).queue();
        ControlContext scope = resources.scope();
        PublishPath path = unblockedPath(name);
        List<Message> messages = request.required("messages").values().stream()
                .map(each -> Json.convert(each, BackupMessage.class))
                .map(each -> each.with(each.bytes()).message())
                .toList();
        Await.result(scope.queues().ready(name));
        QueueHandle queue = scope.queues().find(name);
        if (queue == null) {
            throw gone();
        }
        List<RoutedMessage> admitted =
                messages.stream().map(each -> path.admit(each, queue)).toList();
        // As redelivered, because the cluster of the backup may have delivered any of them.
        int refused =
                Await.result(scope.vhosts().confirms(scope.executor(), false).publishAndClose(path, admitted, true));
        if (refused > 0) {
            throw ControlApiException.badRequest(
                    "it refused " + refused + " messages: it is full, or has no leader, or too few mirrors");
        }
        if (!queue.equals(scope.queues().find(name))) {
            throw gone(); // a deleted queue confirms everything
        }
        return HandlerResponse.done();
    }
}

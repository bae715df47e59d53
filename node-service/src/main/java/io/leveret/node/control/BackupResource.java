package io.leveret.node.control;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.PublisherKind;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.QueuePage;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Reads the messages of a queue page by page, and puts such pages into a queue. Only for the operator. */
final class BackupResource {
    /** Parsers of JSON limit the length of a text. */
    private static final int PIECE_BYTES = 1 << 20;

    private final Resources resources;
    private final AtomicLong serials = PublisherKind.RESTORE.serials();

    BackupResource(Resources resources) {
        this.resources = resources;
    }

    void addTo(Routes routes) {
        routes.add("POST", "backup/{}/{}/read", this::read).add("POST", "backup/{}/{}/write", this::write);
    }

    /**
     * A message as a backup has it.
     *
     * @param properties as on the wire, in Base64
     * @param body in pieces, each in Base64
     */
    record Saved(String exchange, String key, String properties, List<String> body) {
        static Saved of(Message message) {
            Base64.Encoder base64 = Base64.getEncoder();
            byte[] bytes = message.body();
            List<String> pieces = new ArrayList<>();
            for (int at = 0; at < bytes.length; at += PIECE_BYTES) {
                pieces.add(
                        base64.encodeToString(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + PIECE_BYTES))));
            }
            return new Saved(message.exchange(), message.routingKey(), base64.encodeToString(message.header()), pieces);
        }

        Message toMessage() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            body.forEach(piece -> bytes.writeBytes(Base64.getDecoder().decode(piece)));
            byte[] header = Base64.getDecoder().decode(properties);
            return new Message(exchange, key, header, bytes.toByteArray(), JsonProperties.isPersistent(header));
        }
    }

    /** @param next the body of the request for the next page; null after the last */
    record Page(List<Saved> messages, QueuePage.@Nullable Cursor next) {}

    private QueuePlacement placement(ControlRequest request) {
        if (request.user() != null) {
            throw ControlRefusal.accessRefused();
        }
        QueuePlacement queue =
                Await.result(resources.writable().store().clusterUpToDate()).placement(QueueResource.name(request));
        if (queue == null) {
            throw gone();
        }
        return queue;
    }

    /** Not 404, which a node answers that does not know backups. */
    private static ControlRefusal gone() {
        return new ControlRefusal(410, "gone", "it does not exist any more");
    }

    private Answer read(ControlRequest request) {
        QueuePlacement queue = placement(request);
        resources.require(Feature.QUEUE_BACKUP);
        ControlScope scope = resources.scope();
        QueuePage.Cursor from =
                request.json().isEmpty() ? QueuePage.Cursor.first(queue) : request.json(QueuePage.Cursor.class);
        NodeName leader = queue.leader();
        if (leader == null) {
            throw ControlRefusal.unavailable("it has no leader");
        }
        if (!leader.equals(scope.store().localNode())) {
            return resources
                    .cluster()
                    .forward(
                            leader,
                            "POST",
                            PeerControl.path("backup", request.part(0), request.part(1), "read"),
                            Json.bytes(from));
        }
        QueuePage page = Await.result(scope.replicas().page(from));
        if (!request.memory()
                .take(page.messages().stream().mapToLong(Message::memoryBytes).sum())) {
            throw ControlRefusal.unavailable("other requests take the memory for bodies");
        }
        return Answer.of(new Page(page.messages().stream().map(Saved::of).toList(), page.next()));
    }

    private Answer write(ControlRequest request) {
        QueueName name = placement(request).queue();
        ControlScope scope = resources.scope();
        String blocked = scope.figures().blockedBy();
        if (blocked != null) {
            throw ControlRefusal.unavailable("publishers are blocked: " + blocked);
        }
        List<Message> messages = request.required("messages").values().stream()
                .map(each -> Json.convert(each, Saved.class).toMessage())
                .toList();
        Await.result(scope.queues().ready(name));
        QueueHandle queue = scope.queues().find(name);
        if (queue == null) {
            throw gone();
        }
        int refused =
                Await.result(new PagePublisher(scope.executor(), serials.getAndIncrement()).publish(queue, messages));
        if (refused > 0) {
            throw ControlRefusal.badRequest(
                    "it refused " + refused + " messages: it is full, or has no leader, or too few mirrors");
        }
        if (!queue.equals(scope.queues().find(name))) {
            throw gone(); // a deleted queue confirms everything
        }
        return Answer.done();
    }
}

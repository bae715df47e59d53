package io.leveret.admin.queue;

import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.control.FetchRequest;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.control.PauseRequest;
import io.leveret.model.control.PublishRequest;
import io.leveret.model.control.QueueAction;
import io.leveret.model.control.QueueDeclaration;
import java.util.Map;

/** Builds queue mutations for the HTTP API and the management UI. */
final class QueueMutations {
    private static final String KIND = "queue";

    private QueueMutations() {}

    static ControlPath path(String vhost, String name) {
        return ControlPath.of("queues", vhost, name);
    }

    static Mutation declare(String vhost, String name, QueueDeclaration declaration) {
        return Mutation.put(KIND, vhost, name, path(vhost, name), declaration);
    }

    static Mutation delete(String vhost, String name, boolean ifUnused, boolean ifEmpty) {
        Mutation delete = Mutation.delete(KIND, vhost, name, path(vhost, name));
        delete = ifUnused ? delete.with("if-unused", "true") : delete;
        return ifEmpty ? delete.with("if-empty", "true") : delete;
    }

    static Mutation purge(String vhost, String name) {
        return Mutation.action(
                "purge", subject(vhost, name), "DELETE", path(vhost, name).plus("contents"), null);
    }

    static Mutation pause(String vhost, String name, PauseRequest request) {
        return Mutation.action(
                "pause deliveries of",
                subject(vhost, name),
                "PUT",
                path(vhost, name).plus("pause"),
                request);
    }

    static Mutation resume(String vhost, String name) {
        return Mutation.action(
                "resume deliveries of",
                subject(vhost, name),
                "PUT",
                path(vhost, name).plus("resume"),
                null);
    }

    /** Publishes through the default exchange, which routes by the queue's name. */
    static Mutation publish(String vhost, String name, PublishRequest message) {
        return Mutation.action(
                "publish to",
                subject(vhost, name),
                "POST",
                ControlPath.of("exchanges", vhost, Formats.DEFAULT_EXCHANGE, "publish"),
                message);
    }

    static Mutation fetch(String vhost, String name, FetchRequest body) {
        return Mutation.action(
                "get messages from",
                subject(vhost, name),
                "POST",
                path(vhost, name).plus("get"),
                body);
    }

    static Mutation move(String vhost, String name, MoveRequest request) {
        String verb = switch (request.action()) {
            case MoveRequest.REQUEUE -> "requeue dead letters of";
            case MoveRequest.DEAD_LETTER -> "dead-letter messages of";
            case MoveRequest.DELETE -> "delete messages from";
            default -> "move messages from";
        };
        return Mutation.action(
                verb, subject(vhost, name), "POST", path(vhost, name).plus(request.controlRoute()), request);
    }

    static Mutation cancelMove(String vhost, String name) {
        return Mutation.action(
                "cancel the move from",
                subject(vhost, name),
                "DELETE",
                path(vhost, name).plus("moves"),
                null);
    }

    static Mutation moveLeader(String vhost, String name, String node) {
        return Mutation.action(
                "move the leader of",
                subject(vhost, name),
                "PUT",
                path(vhost, name).plus("leader"),
                Map.of("node", node));
    }

    static Mutation syncAction(String vhost, String name, String action) {
        String verb = action.equals(QueueAction.SYNC) ? "synchronise" : "cancel synchronisation of";
        return Mutation.action(
                verb, subject(vhost, name), "POST", path(vhost, name).plus("actions"), new QueueAction(action));
    }

    /** Identifies the queue for an action that leaves its definition unchanged, so the history needs no snapshot. */
    private static Mutation.Subject subject(String vhost, String name) {
        return new Mutation.Subject(KIND, vhost, name, null);
    }
}

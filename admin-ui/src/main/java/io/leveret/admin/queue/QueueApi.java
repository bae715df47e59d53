package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SampleWindows;
import io.leveret.admin.web.api.VhostFilter;
import io.leveret.admin.web.text.Json;
import io.leveret.model.control.FetchRequest;
import io.leveret.model.control.QueueAction;
import io.leveret.model.control.QueueDeclaration;
import io.leveret.model.view.BindingView;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.VhostView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import tools.jackson.databind.JsonNode;

/** Serves /api/queues. */
@Api
class QueueApi {
    private static final Set<String> ACK_MODES =
            Set.of("ack_requeue_true", "ack_requeue_false", "reject_requeue_true", "reject_requeue_false");
    private static final int MAX_FETCH_COUNT = 10_000;
    private static final String DETAILED = "detailed";

    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final QueueList queueList;

    QueueApi(BrokerQueries queries, BrokerCommands commands, QueueList queueList) {
        this.queries = queries;
        this.commands = commands;
        this.queueList = queueList;
    }

    @GetMapping("/queues")
    Object queues(HttpServletRequest request, SignedInUser user) {
        return list(ControlPath.of("queues"), user::maySee, request);
    }

    /** Serves /api/queues/detailed, an alias of /api/queues, unless there is a vhost named "detailed". */
    @GetMapping("/queues/" + DETAILED)
    Object detailed(HttpServletRequest request, SignedInUser user) {
        boolean isVhost = user.maySee(DETAILED)
                && queries.find(ControlPath.of("vhosts", DETAILED).withoutStats(), VhostView.class)
                        .isPresent();
        return isVhost ? queues(DETAILED, request) : queues(request, user);
    }

    @GetMapping("/queues/{vhost}")
    Object queues(@PathVariable String vhost, HttpServletRequest request) {
        return list(ControlPath.of("queues", vhost), vhost::equals, request);
    }

    @GetMapping("/queues/{vhost}/{name}")
    Object queue(@PathVariable String vhost, @PathVariable String name, HttpServletRequest request) {
        JsonNode queue = ApiException.orNotFound(queries.find(
                SampleWindows.of(request, listPath(request, QueueMutations.path(vhost, name))), JsonNode.class));
        return ListQuery.selectColumns(
                request,
                QueueWithoutStatistics.isRequested(request) ? QueueWithoutStatistics.of(queue, request) : queue);
    }

    @PutMapping("/queues/{vhost}/{name}")
    ResponseEntity<Object> declare(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestBody(required = false) byte @Nullable [] body) {
        JsonBody queue = JsonBody.of(body);
        if (queue.bool("exclusive", false)) {
            throw ApiException.badRequest("'exclusive' must be false: an exclusive queue belongs to a connection, "
                    + "so only an AMQP client can declare one");
        }
        String node = queue.text("node", "");
        QueueDeclaration declaration = new QueueDeclaration(
                queue.bool("durable", false),
                queue.bool("auto_delete", false),
                queue.object("arguments"),
                node.isEmpty() ? null : node);
        return ApiResponses.of(commands.apply(QueueMutations.declare(vhost, name, declaration)));
    }

    @DeleteMapping("/queues/{vhost}/{name}")
    ResponseEntity<Object> delete(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestParam(name = "if-unused", defaultValue = "false") String ifUnused,
            @RequestParam(name = "if-empty", defaultValue = "false") String ifEmpty) {
        return ApiResponses.of(
                commands.apply(QueueMutations.delete(vhost, name, "true".equals(ifUnused), "true".equals(ifEmpty))));
    }

    @GetMapping("/queues/{vhost}/{name}/bindings")
    Object bindings(@PathVariable String vhost, @PathVariable String name, HttpServletRequest request) {
        return ListQuery.of(request)
                .apply(queries.list(QueueMutations.path(vhost, name).plus("bindings"), BindingView.class));
    }

    @DeleteMapping("/queues/{vhost}/{name}/contents")
    ResponseEntity<Object> purge(@PathVariable String vhost, @PathVariable String name) {
        return ApiResponses.of(commands.apply(QueueMutations.purge(vhost, name)));
    }

    @PostMapping("/queues/{vhost}/{name}/get")
    ResponseEntity<Object> fetch(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestBody(required = false) byte @Nullable [] body) {
        JsonBody fields = JsonBody.of(body).require("count", "ackmode", "encoding");
        String ackMode = fields.text("ackmode", "");
        String encoding = fields.text("encoding", "");
        if (!ACK_MODES.contains(ackMode)) {
            throw ApiException.badRequest("ackmode is one of ack_requeue_true, ack_requeue_false, reject_requeue_true, "
                    + "reject_requeue_false");
        }
        if (!encoding.equals("auto") && !encoding.equals("base64")) {
            throw ApiException.badRequest("Unsupported encoding. Please use auto or base64.");
        }
        int count = fields.integer("count", 0);
        FetchRequest request = new FetchRequest(
                count < 0 ? MAX_FETCH_COUNT : Math.min(count, MAX_FETCH_COUNT),
                ackMode,
                encoding,
                fields.has("truncate") ? Integer.valueOf(fields.integer("truncate", 0)) : null);
        return ApiResponses.of(commands.apply(QueueMutations.fetch(vhost, name, request)));
    }

    @PostMapping("/queues/{vhost}/{name}/actions")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> runAction(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestBody(required = false) byte @Nullable [] body) {
        String action = JsonBody.of(body).require("action").text("action", "");
        if (!action.equals(QueueAction.SYNC) && !action.equals(QueueAction.CANCEL_SYNC)) {
            throw ApiException.badRequest(List.of("unknown", action));
        }
        return ApiResponses.of(commands.apply(QueueMutations.syncAction(vhost, name, action)));
    }

    private static ControlPath listPath(HttpServletRequest request, ControlPath path) {
        boolean omitStats =
                QueueWithoutStatistics.isRequested(request) && !QueueWithoutStatistics.includesTotals(request);
        return omitStats ? path.withoutStats() : path;
    }

    private Object list(ControlPath basePath, Predicate<String> vhostFilter, HttpServletRequest request) {
        ListQuery query = ListQuery.of(request);
        boolean isInternal = "true".equals(request.getParameter("internal"));
        ControlPath path = isInternal ? basePath.with("internal", "true") : basePath;
        List<QueueList.Key> keys = query.isPageByNames() && !isInternal && !SampleWindows.isRequested(request)
                ? keys(vhostFilter)
                : List.of();
        if (!keys.isEmpty()) {
            return query.pageByNames(keys, page -> toResponse(queueList.rows(page), request));
        }
        List<QueueView> queues = queries.list(SampleWindows.of(request, listPath(request, path)), QueueView.class);
        return query.apply(toResponse(VhostFilter.filter(queues, QueueView::vhost, vhostFilter), request));
    }

    /** Returns the keys of the queues in the matching vhosts, in the same order as the full list. */
    private List<QueueList.Key> keys(Predicate<String> vhostFilter) {
        return queueList.freshGroups().stream()
                .filter(group ->
                        !group.isInternal() && vhostFilter.test(group.example().vhost()))
                .flatMap(group -> group.names().stream()
                        .map(name -> new QueueList.Key(group.example().vhost(), name)))
                .sorted(Comparator.comparing(QueueList.Key::vhost).thenComparing(QueueList.Key::name))
                .toList();
    }

    private static List<?> toResponse(List<QueueView> queues, HttpServletRequest request) {
        return QueueWithoutStatistics.isRequested(request)
                ? queues.stream()
                        .map(queue -> QueueWithoutStatistics.of(Json.toTree(queue), request))
                        .toList()
                : queues;
    }
}

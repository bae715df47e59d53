package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SampleWindows;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.control.FetchRequest;
import io.leveret.model.control.QueueAction;
import io.leveret.model.control.QueueDeclaration;
import io.leveret.model.view.QueueView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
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
        return list(QueueOperations.LIST.at(), user::maySee, request);
    }

    /** Serves /api/queues/detailed, an alias of /api/queues, unless there is a vhost named "detailed". */
    @GetMapping("/queues/" + DETAILED)
    Object detailed(HttpServletRequest request, SignedInUser user) {
        boolean isVhost = user.maySee(DETAILED)
                && queries.find(VhostOperations.GET.at(DETAILED).withoutStats()).isPresent();
        return isVhost ? queues(DETAILED, request) : queues(request, user);
    }

    @GetMapping("/queues/{vhost}")
    Object queues(@PathVariable String vhost, HttpServletRequest request) {
        return list(QueueOperations.LIST_IN_VHOST.at(vhost), vhost::equals, request);
    }

    @GetMapping("/queues/{vhost}/{name}")
    Object queue(@PathVariable String vhost, @PathVariable String name, HttpServletRequest request) {
        JsonNode queue = queries.get(
                SampleWindows.of(request, withStats(request, QueueOperations.GET.at(vhost, name))), JsonNode.class);
        return ListQuery.selectColumns(
                request,
                QueueWithoutStatistics.isRequested(request) ? QueueWithoutStatistics.of(queue, request) : queue);
    }

    @PutMapping("/queues/{vhost}/{name}")
    ResponseEntity<Object> declare(@PathVariable String vhost, @PathVariable String name, JsonBody queue) {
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
        return ApiResponses.of(
                commands.apply(QueueOperations.DECLARE.at(vhost, name).withBody(declaration)));
    }

    @PostMapping("/queues/{vhost}/{name}/get")
    ResponseEntity<Object> fetch(@PathVariable String vhost, @PathVariable String name, JsonBody fields) {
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
        return ApiResponses.of(
                commands.apply(MessageOperations.FETCH.at(vhost, name).withBody(request)));
    }

    @PostMapping("/queues/{vhost}/{name}/actions")
    ResponseEntity<Object> runAction(@PathVariable String vhost, @PathVariable String name, JsonBody body) {
        String action = body.text("action", "");
        if (!action.equals(QueueAction.SYNC) && !action.equals(QueueAction.CANCEL_SYNC)) {
            throw ApiException.badRequest(List.of("unknown", action));
        }
        return ApiResponses.of(
                commands.apply(QueueOperations.ACTION.at(vhost, name).withBody(new QueueAction(action))));
    }

    private static <T> Call<T> withStats(HttpServletRequest request, Call<T> call) {
        boolean omitStats =
                QueueWithoutStatistics.isRequested(request) && !QueueWithoutStatistics.includesTotals(request);
        return omitStats ? call.withoutStats() : call;
    }

    private Object list(Call<List<QueueView>> base, Predicate<String> vhostFilter, HttpServletRequest request) {
        ListQuery query = ListQuery.of(request);
        boolean isInternal = "true".equals(request.getParameter("internal"));
        Call<List<QueueView>> call = base.withFlag("internal", isInternal);
        List<QueueList.Key> keys = query.isPageByNames() && !isInternal && !SampleWindows.isRequested(request)
                ? keys(vhostFilter)
                : List.of();
        if (!keys.isEmpty()) {
            return query.pageByNames(keys, page -> toResponse(queueList.rows(page), request));
        }
        List<QueueView> queues = queries.get(SampleWindows.of(request, withStats(request, call)));
        return query.apply(toResponse(
                queues.stream().filter(queue -> vhostFilter.test(queue.vhost())).toList(), request));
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

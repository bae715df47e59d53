package io.leveret.admin.exchange;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.CommandResponse;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SampleWindows;
import io.leveret.admin.web.api.VhostFilter;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.model.control.ExchangeDeclaration;
import io.leveret.model.control.PublishRequest;
import io.leveret.model.view.BindingView;
import io.leveret.model.view.ExchangeView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves /api/exchanges. In a path, the default exchange is named {@code amq.default}. */
@Api
class ExchangeApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    ExchangeApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/exchanges")
    Object exchanges(HttpServletRequest request, SignedInUser user) {
        List<ExchangeView> exchanges =
                queries.list(SampleWindows.of(request, ControlPath.of("exchanges")), ExchangeView.class);
        return ListQuery.of(request).apply(VhostFilter.filter(exchanges, ExchangeView::vhost, user::maySee));
    }

    @GetMapping("/exchanges/{vhost}")
    Object exchanges(@PathVariable String vhost, HttpServletRequest request) {
        return ListQuery.of(request)
                .apply(queries.list(SampleWindows.of(request, ControlPath.of("exchanges", vhost)), ExchangeView.class));
    }

    @GetMapping("/exchanges/{vhost}/{name}")
    Object exchange(@PathVariable String vhost, @PathVariable String name, HttpServletRequest request) {
        ControlPath path = SampleWindows.of(request, ExchangeMutations.path(vhost, name));
        return ListQuery.selectColumns(request, ApiException.orNotFound(queries.find(path, ExchangeView.class)));
    }

    @PutMapping("/exchanges/{vhost}/{name}")
    ResponseEntity<Object> declare(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestBody(required = false) byte @Nullable [] body) {
        JsonBody exchange = JsonBody.of(body);
        ExchangeDeclaration declaration = new ExchangeDeclaration(
                exchange.text("type", "direct"),
                exchange.bool("durable", false),
                exchange.bool("auto_delete", false),
                exchange.bool("internal", false),
                exchange.object("arguments"));
        return ApiResponses.of(commands.apply(ExchangeMutations.declare(vhost, name, declaration)));
    }

    @DeleteMapping("/exchanges/{vhost}/{name}")
    ResponseEntity<Object> delete(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestParam(name = "if-unused", defaultValue = "false") String ifUnused) {
        return ApiResponses.of(commands.apply(ExchangeMutations.delete(vhost, name, "true".equals(ifUnused))));
    }

    @GetMapping("/exchanges/{vhost}/{name}/bindings/source")
    Object bindingsFrom(@PathVariable String vhost, @PathVariable String name, HttpServletRequest request) {
        return bindings(ExchangeMutations.path(vhost, name).plus("bindings", "source"), request);
    }

    @GetMapping("/exchanges/{vhost}/{name}/bindings/destination")
    Object bindingsTo(@PathVariable String vhost, @PathVariable String name, HttpServletRequest request) {
        return bindings(ExchangeMutations.path(vhost, name).plus("bindings", "destination"), request);
    }

    @PostMapping("/exchanges/{vhost}/{name}/publish")
    ResponseEntity<Object> publish(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestBody(required = false) byte @Nullable [] body) {
        return publishMessage(vhost, name, body);
    }

    /** Publishes to the default exchange, whose empty name results in a double slash. */
    @PostMapping("/exchanges/{vhost}//publish")
    ResponseEntity<Object> publish(@PathVariable String vhost, @RequestBody(required = false) byte @Nullable [] body) {
        return publishMessage(vhost, Formats.DEFAULT_EXCHANGE, body);
    }

    private ResponseEntity<Object> publishMessage(String vhost, String name, byte @Nullable [] body) {
        JsonBody message = JsonBody.of(body).require("properties", "routing_key", "payload", "payload_encoding");
        if (!(message.get("payload") instanceof String payload)) {
            throw ApiException.badRequest("payload_not_string");
        }
        String encoding = message.text("payload_encoding", "");
        if (!encoding.equals("base64") && !encoding.equals("string")) {
            throw ApiException.badRequest(List.of("unsupported_encoding", encoding));
        }
        PublishRequest request = new PublishRequest(
                message.object("properties"),
                message.text("routing_key", ""),
                encoding.equals("base64") ? normalizeBase64(payload) : payload,
                encoding);
        CommandResponse response = commands.apply(ExchangeMutations.publish(vhost, name, request));
        Map<String, Object> outcome = Json.parseObject(response.body());
        // Clients compare the response with {"routed":true}, so include "confirmed" only when it is false.
        outcome.remove("confirmed", true);
        if (outcome.containsKey("confirmed")) {
            outcome.put("error", "rejected");
            outcome.put("reason", "Unable to publish message. Check queue limits.");
            return ResponseEntity.badRequest().body(outcome);
        }
        return ResponseEntity.status(response.status()).body(outcome);
    }

    /** Strips whitespace and validates the payload. Unlike in RabbitMQ, the padding may be missing. */
    private static String normalizeBase64(String payload) {
        String stripped = payload.replaceAll("[ \\t\\r\\n]+", "");
        JsonBody.requireBase64(stripped);
        return stripped;
    }

    private Object bindings(ControlPath path, HttpServletRequest request) {
        return ListQuery.of(request).apply(queries.list(path, BindingView.class));
    }
}

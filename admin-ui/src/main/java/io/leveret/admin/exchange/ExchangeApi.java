package io.leveret.admin.exchange;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.CommandResponse;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.control.PublishRequest;
import java.util.List;
import java.util.Map;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;

/** Publishes messages over the HTTP API. */
@Api
class ExchangeApi {
    private final BrokerCommands commands;

    ExchangeApi(BrokerCommands commands) {
        this.commands = commands;
    }

    @PostMapping("/exchanges/{vhost}/{name}/publish")
    ResponseEntity<Object> publish(@PathVariable String vhost, @PathVariable String name, JsonBody body) {
        return publishMessage(vhost, name, body);
    }

    /** Publishes to the default exchange, whose empty name results in a double slash. */
    @PostMapping("/exchanges/{vhost}//publish")
    ResponseEntity<Object> publish(@PathVariable String vhost, JsonBody body) {
        return publishMessage(vhost, Formats.DEFAULT_EXCHANGE, body);
    }

    private ResponseEntity<Object> publishMessage(String vhost, String name, JsonBody message) {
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
        CommandResponse response =
                commands.apply(ExchangeOperations.PUBLISH.at(vhost, name).withBody(request));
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
}

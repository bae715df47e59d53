package io.leveret.admin.queue;

import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** A fetched message, formatted for display. */
public record FetchedRow(String head, MessageContent content) implements Serializable {
    /** Longer payloads are truncated, because fetched messages stay in the HTTP session until they are displayed. */
    static final int MAX_PAYLOAD_BYTES = 50_000;

    static List<FetchedRow> parseAll(String json) {
        List<FetchedRow> rows = new ArrayList<>();
        for (JsonNode message : Json.parse(json)) {
            rows.add(of(message));
        }
        return rows;
    }

    private static FetchedRow of(JsonNode message) {
        String exchange = message.path("exchange").asString("");
        String encoding = message.path("payload_encoding").asString("");
        long bytes = message.path("payload_bytes").asLong(0);
        String head = Formats.number(message.path("message_count").asLong(0)) + " remain. Exchange "
                + (exchange.isEmpty() ? "(default)" : exchange) + ", key "
                + message.path("routing_key").asString("")
                + (message.path("redelivered").asBoolean(false) ? ", redelivered" : "") + ", "
                + Formats.bytes(bytes)
                + (bytes > MAX_PAYLOAD_BYTES ? ", cut after the first " + Formats.bytes(MAX_PAYLOAD_BYTES) : "")
                + (encoding.equals("base64") ? ", shown as base64" : "");
        return new FetchedRow(
                head,
                MessageContent.of(
                        message.path("properties"),
                        message.path("payload").asString(""),
                        encoding,
                        bytes > MAX_PAYLOAD_BYTES));
    }
}

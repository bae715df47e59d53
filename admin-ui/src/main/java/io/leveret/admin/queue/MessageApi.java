package io.leveret.admin.queue;

import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.SelectorGuard;
import io.leveret.model.api.Query;
import io.leveret.model.control.MessageFilter;
import io.leveret.model.control.MessageQuery;
import io.leveret.model.control.MoveRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves the message browser and message moves, which are Leveret's extensions to /api/queues. */
@Api
class MessageApi {
    private final MessageBrowser browser;

    MessageApi(MessageBrowser browser) {
        this.browser = browser;
    }

    @GetMapping("/queues/{vhost}/{name}/messages")
    Object browse(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestParam(defaultValue = "0") long offset,
            @RequestParam(defaultValue = "" + MessageQuery.DEFAULT_COUNT) int count,
            @RequestParam(defaultValue = "" + MessageQuery.DEFAULT_TRUNCATE) int truncate,
            HttpServletRequest http) {
        Map<String, String> parameters = new HashMap<>();
        http.getParameterMap().forEach((key, values) -> parameters.put(key, values[0]));
        MessageFilter filter = parse(() -> MessageFilter.fromParameters(parameters));
        return browser.browse(
                vhost,
                name,
                new MessageQuery(filter, parameters.get("after"), parameters.get("until"), offset, count, truncate));
    }

    @GetMapping("/queues/{vhost}/{name}/messages/{id}")
    Object message(
            @PathVariable String vhost,
            @PathVariable String name,
            @PathVariable String id,
            @RequestParam(defaultValue = "" + MessageQuery.MAX_TRUNCATE) int truncate) {
        return browser.get(vhost, name, id, truncate);
    }

    @GetMapping(
            path = "/queues/{vhost}/{name}/messages/{id}/body",
            produces = {MediaType.APPLICATION_JSON_VALUE, MediaType.APPLICATION_OCTET_STREAM_VALUE})
    void download(
            @PathVariable String vhost,
            @PathVariable String name,
            @PathVariable String id,
            HttpServletResponse response) {
        browser.download(vhost, name, id, response);
    }

    @PostMapping("/queues/{vhost}/{name}/moves")
    ResponseEntity<Object> move(
            @PathVariable String vhost, @PathVariable String name, JsonBody fields, HttpServletRequest http) {
        MoveRequest request = parse(() -> toMoveRequest(fields, SelectorGuard.isSet(http, Query.DRY_RUN)));
        return ResponseEntity.status(HttpStatus.CREATED)
                .contentType(MediaType.APPLICATION_JSON)
                .body(browser.startMove(vhost, name, request));
    }

    private static MoveRequest toMoveRequest(JsonBody fields, boolean isDryRun) {
        MoveRequest.checkFields(fields.fields());
        return new MoveRequest(
                fields.text("action", ""),
                fields.has("destination") ? fields.text("destination", "") : null,
                fields.has("count") ? Integer.valueOf(fields.integer("count", 0)) : null,
                fields.has("ids") ? fields.stringList("ids") : null,
                fields.has("filter") ? MessageFilter.of(fields.object("filter")) : null,
                fields.has("rate") ? Integer.valueOf(fields.integer("rate", 0)) : null,
                fields.bool("dry_run", false) || isDryRun,
                fields.has("last_id") ? fields.text("last_id", "") : null);
    }

    private static <T> T parse(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }
}

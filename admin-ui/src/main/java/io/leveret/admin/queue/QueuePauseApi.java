package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.model.control.PauseRequest;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Serves the routes that pause and resume the deliveries of a queue. Their paths are LavinMQ's. */
@Api
class QueuePauseApi {
    private final BrokerCommands commands;

    QueuePauseApi(BrokerCommands commands) {
        this.commands = commands;
    }

    @PutMapping("/queues/{vhost}/{name}/pause")
    ResponseEntity<Object> pause(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestBody(required = false) byte @Nullable [] body) {
        JsonBody fields = JsonBody.of(body);
        // Otherwise a misspelt end time would pause the queue indefinitely.
        if (!Set.of("until", "seconds").containsAll(fields.fields().keySet())) {
            throw ApiException.badRequest("the pause has an unknown field. Use until or seconds");
        }
        PauseRequest request = new PauseRequest(
                fields.has("until") ? fields.text("until", "") : null,
                fields.has("seconds") ? Integer.valueOf(fields.integer("seconds", 0)) : null);
        return ApiResponses.of(commands.apply(QueueMutations.pause(vhost, name, request)));
    }

    @PutMapping("/queues/{vhost}/{name}/resume")
    ResponseEntity<Object> resume(@PathVariable String vhost, @PathVariable String name) {
        return ApiResponses.of(commands.apply(QueueMutations.resume(vhost, name)));
    }
}

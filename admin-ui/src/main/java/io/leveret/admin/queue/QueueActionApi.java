package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.model.view.TailedMessage;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Serves Leveret's extensions to /api/queues: tailing a queue and moving its leader. */
@Api
class QueueActionApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    QueueActionApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/queues/{vhost}/{name}/tail")
    Object tail(@PathVariable String vhost, @PathVariable String name) {
        return queries.list(QueueMutations.path(vhost, name).plus("tail"), TailedMessage.class);
    }

    @PutMapping("/queues/{vhost}/{name}/leader")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> moveLeader(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestBody(required = false) byte @Nullable [] body) {
        String node = JsonBody.of(body).require("node").text("node", "");
        return ApiResponses.of(commands.apply(QueueMutations.moveLeader(vhost, name, node)));
    }
}

package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.model.view.LoginAttemptsView;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;

/** Serves /api/auth/attempts, the login counters of a node. */
@Api
class LoginAttemptsApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    LoginAttemptsApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/auth/attempts/{node}")
    @RequiresTag(Tag.MONITORING)
    Object attempts(@PathVariable String node) {
        return queries.list(ControlPath.of("auth", "attempts", node), LoginAttemptsView.class);
    }

    @GetMapping("/auth/attempts/{node}/source")
    @RequiresTag(Tag.MONITORING)
    Object sources(@PathVariable String node) {
        return queries.list(ControlPath.of("auth", "attempts", node, "source"), LoginAttemptsView.class);
    }

    @DeleteMapping({"/auth/attempts/{node}", "/auth/attempts/{node}/source"})
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> reset(@PathVariable String node) {
        return ApiResponses.of(commands.apply(Mutation.action(
                "reset",
                new Mutation.Subject("login attempts", "", node, null),
                "DELETE",
                ControlPath.of("auth", "attempts", node),
                null)));
    }
}

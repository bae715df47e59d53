package io.leveret.admin.migration;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.model.view.MigrationReport;
import io.leveret.model.view.MigrationView;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves /api/migration, which offers the steps of {@code leveretctl migrate}. RabbitMQ has no equivalent. */
@Api
class MigrationApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    MigrationApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/migration")
    @RequiresTag(Tag.ADMINISTRATOR)
    MigrationView status() {
        return queries.get(MigrationMutations.PATH, MigrationView.class);
    }

    @PostMapping("/migration/check")
    @RequiresTag(Tag.ADMINISTRATOR)
    MigrationReport check(@RequestBody(required = false) byte @Nullable [] body) {
        return queries.query(MigrationMutations.CHECK, JsonBody.of(body).fields(), MigrationReport.class);
    }

    @PostMapping("/migration")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> start(@RequestBody(required = false) byte @Nullable [] body) {
        return ApiResponses.of(
                commands.apply(MigrationMutations.start(JsonBody.of(body).fields())));
    }

    @PostMapping("/migration/drain")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> drain(@RequestBody byte[] body) {
        return ApiResponses.of(
                commands.apply(MigrationMutations.drain(JsonBody.of(body).text("pattern", ".*"))));
    }

    @PostMapping("/migration/back")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> moveBack() {
        return ApiResponses.of(commands.apply(MigrationMutations.moveBack()));
    }

    @DeleteMapping("/migration")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> finish(
            @RequestParam(defaultValue = "false") boolean force,
            @RequestParam(name = "ignore-clients", defaultValue = "false") boolean isIgnoringClients) {
        return ApiResponses.of(commands.apply(MigrationMutations.finish(force, isIgnoringClients)));
    }
}

package io.leveret.admin.migration;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.SelectorGuard;
import io.leveret.model.api.MigrationOperations;
import io.leveret.model.control.DrainRequest;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Serves the migration step that moves backlogs. It requires a body, because its default is every queue. */
@Api
class MigrationApi {
    private final BrokerCommands commands;

    MigrationApi(BrokerCommands commands) {
        this.commands = commands;
    }

    @PostMapping("/migration/drain")
    ResponseEntity<Object> drain(@RequestBody byte[] body, HttpServletRequest request) {
        String pattern = SelectorGuard.checkBody(request, JsonBody.of(body)).text("pattern", ".*");
        return ApiResponses.of(commands.apply(MigrationOperations.DRAIN.at().withBody(new DrainRequest(pattern))));
    }
}

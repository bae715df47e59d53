package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.model.api.NodeOperations;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves /api/what-if and /api/reset. */
@Api
class MaintenanceApi {
    private final BrokerQueries queries;
    private final NodeActions actions;

    MaintenanceApi(BrokerQueries queries, NodeActions actions) {
        this.queries = queries;
        this.actions = actions;
    }

    @GetMapping("/what-if")
    Object whatIf(
            @RequestParam(defaultValue = "") String lose,
            @RequestParam(defaultValue = "") String stop,
            @RequestParam(name = "lose-zone", defaultValue = "") String zones,
            SignedInUser user) {
        return queries.get(NodeOperations.WHAT_IF
                        .at()
                        .with("lose", lose)
                        .with("stop", stop)
                        .with("lose-zone", zones))
                .naming(user::maySee);
    }

    @DeleteMapping("/reset")
    ResponseEntity<Object> resetAll() {
        return ApiResponses.of(actions.resetStats());
    }
}

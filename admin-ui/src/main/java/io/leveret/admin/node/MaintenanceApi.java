package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.model.control.WhatIf;
import io.leveret.model.view.MaintenanceView;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves the node maintenance endpoints, /api/what-if and /api/reset. */
@Api
@RequiresTag(Tag.ADMINISTRATOR)
class MaintenanceApi {
    private final BrokerQueries queries;
    private final NodeActions actions;

    MaintenanceApi(BrokerQueries queries, NodeActions actions) {
        this.queries = queries;
        this.actions = actions;
    }

    @GetMapping("/nodes/{name}/maintenance")
    @RequiresTag(Tag.MONITORING)
    Object progress(@PathVariable String name) {
        return queries.get(NodeActions.maintenancePath(name), MaintenanceView.class);
    }

    @GetMapping("/what-if")
    @RequiresTag(Tag.MONITORING)
    Object whatIf(
            @RequestParam(defaultValue = "") String lose,
            @RequestParam(defaultValue = "") String stop,
            @RequestParam(name = "lose-zone", defaultValue = "") String zones,
            SignedInUser user) {
        return queries.get(
                        ControlPath.of("what-if")
                                .with("lose", lose)
                                .with("stop", stop)
                                .with("lose-zone", zones),
                        WhatIf.class)
                .naming(user::maySee);
    }

    @PutMapping("/nodes/{name}/maintenance")
    ResponseEntity<Object> drain(@PathVariable String name) {
        return ApiResponses.of(actions.drain(name));
    }

    @DeleteMapping("/nodes/{name}/maintenance")
    ResponseEntity<Object> revive(@PathVariable String name) {
        return ApiResponses.of(actions.revive(name));
    }

    @DeleteMapping("/reset")
    ResponseEntity<Object> resetAll() {
        return ApiResponses.of(actions.resetStats());
    }

    @DeleteMapping("/reset/{name}")
    ResponseEntity<Object> reset(@PathVariable String name) {
        return ApiResponses.of(actions.resetStats(name));
    }
}

package io.leveret.admin.vhost;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.view.VhostView;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;

/** Serves the request to start a vhost. */
@Api
class VhostApi {
    private final BrokerQueries queries;

    VhostApi(BrokerQueries queries) {
        this.queries = queries;
    }

    /** Exists for RabbitMQ compatibility. Only checks that the node is up, as every vhost runs on every node. */
    @PostMapping("/vhosts/{vhost}/start/{node}")
    ResponseEntity<Object> start(@PathVariable String vhost, @PathVariable String node) {
        VhostView view = queries.get(VhostOperations.GET.at(vhost).withoutStats());
        if (!view.clusterState().containsKey(node)) {
            throw ApiException.badRequest("Request to node " + node + " failed with nodedown");
        }
        return ResponseEntity.noContent().build();
    }
}

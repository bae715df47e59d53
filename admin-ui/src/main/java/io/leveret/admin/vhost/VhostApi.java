package io.leveret.admin.vhost;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SampleWindows;
import io.leveret.admin.web.api.VhostFilter;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.view.VhostView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;

/** Lists and starts vhosts. */
@Api
class VhostApi {
    private final BrokerQueries queries;

    VhostApi(BrokerQueries queries) {
        this.queries = queries;
    }

    @GetMapping("/vhosts")
    Object vhosts(HttpServletRequest request, SignedInUser user) {
        List<VhostView> vhosts = queries.get(SampleWindows.of(request, VhostOperations.LIST.at()));
        return ListQuery.of(request).apply(VhostFilter.filter(vhosts, VhostView::name, user::mayList));
    }

    /** Exists for RabbitMQ compatibility. Only checks that the node is up, as every vhost runs on every node. */
    @PostMapping("/vhosts/{vhost}/start/{node}")
    ResponseEntity<Object> start(@PathVariable String vhost, @PathVariable String node) {
        VhostView view = ApiException.orNotFound(
                queries.find(VhostOperations.GET.at(vhost).withoutStats()));
        if (!view.clusterState().containsKey(node)) {
            throw ApiException.badRequest("Request to node " + node + " failed with nodedown");
        }
        return ResponseEntity.noContent().build();
    }
}

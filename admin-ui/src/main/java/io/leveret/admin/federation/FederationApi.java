package io.leveret.admin.federation;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.model.api.BridgeOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.view.FederationLinkView;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;

/** Serves /api/federation-links, the status of federation links. */
@Api
class FederationApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    FederationApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping({"/federation-links/state/down", "/federation-links/{vhost}/state/down"})
    Object linksDown(@PathVariable(required = false) @Nullable String vhost, SignedInUser user) {
        Call<List<FederationLinkView>> call =
                vhost == null ? BridgeOperations.LINKS.at() : BridgeOperations.LINKS_IN_VHOST.at(vhost);
        return queries.get(call).stream()
                .filter(link -> user.maySee(link.vhost()) && !link.status().equals("running"))
                .toList();
    }

    /** Restarts a link. {@code node} exists for RabbitMQ compatibility and is ignored: any node can find the link. */
    @DeleteMapping("/federation-links/vhost/{vhost}/{id}/{node}/restart")
    ResponseEntity<Object> restart(@PathVariable String vhost, @PathVariable String id, @PathVariable String node) {
        return ApiResponses.of(commands.apply(BridgeOperations.RESTART_LINK.at(vhost, id)));
    }
}

package io.leveret.admin.federation;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.VhostFilter;
import io.leveret.model.view.FederationLinkView;
import jakarta.servlet.http.HttpServletRequest;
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

    @GetMapping("/federation-links")
    @RequiresTag(Tag.MONITORING)
    Object links(HttpServletRequest request, SignedInUser user) {
        List<FederationLinkView> links = queries.list(ControlPath.of("federation-links"), FederationLinkView.class);
        return ListQuery.of(request).apply(VhostFilter.filter(links, FederationLinkView::vhost, user::maySee));
    }

    @GetMapping("/federation-links/{vhost}")
    @RequiresTag(Tag.MONITORING)
    Object links(@PathVariable String vhost) {
        return queries.list(ControlPath.of("federation-links", vhost), FederationLinkView.class);
    }

    @GetMapping({"/federation-links/state/down", "/federation-links/{vhost}/state/down"})
    @RequiresTag(Tag.MONITORING)
    Object linksDown(@PathVariable(required = false) @Nullable String vhost, SignedInUser user) {
        ControlPath path =
                vhost == null ? ControlPath.of("federation-links") : ControlPath.of("federation-links", vhost);
        return queries.list(path, FederationLinkView.class).stream()
                .filter(link -> user.maySee(link.vhost()) && !link.status().equals("running"))
                .toList();
    }

    /** Restarts a link. {@code node} exists for RabbitMQ compatibility and is ignored: any node can find the link. */
    @DeleteMapping("/federation-links/vhost/{vhost}/{id}/{node}/restart")
    @RequiresTag(Tag.POLICYMAKER)
    ResponseEntity<Object> restart(@PathVariable String vhost, @PathVariable String id, @PathVariable String node) {
        return ApiResponses.of(commands.apply(FederationMutations.restart(vhost, id)));
    }
}

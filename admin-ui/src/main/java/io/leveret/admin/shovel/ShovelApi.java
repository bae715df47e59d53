package io.leveret.admin.shovel;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.VhostFilter;
import io.leveret.model.view.ShovelView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;

/** Serves /api/shovels, the status of shovels. */
@Api
class ShovelApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    ShovelApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/shovels")
    @RequiresTag(Tag.MONITORING)
    Object shovels(HttpServletRequest request, SignedInUser user) {
        List<ShovelView> shovels = queries.list(ControlPath.of("shovels"), ShovelView.class);
        return ListQuery.of(request).apply(VhostFilter.filter(shovels, ShovelView::vhost, user::maySee));
    }

    @GetMapping("/shovels/{vhost}")
    @RequiresTag(Tag.MONITORING)
    Object shovels(@PathVariable String vhost) {
        return queries.list(ControlPath.of("shovels", vhost), ShovelView.class);
    }

    @GetMapping("/shovels/vhost/{vhost}/{name}")
    @RequiresTag(Tag.MONITORING)
    Object shovel(@PathVariable String vhost, @PathVariable String name) {
        return ApiException.orNotFound(queries.list(ControlPath.of("shovels", vhost), ShovelView.class).stream()
                .filter(shovel -> shovel.name().equals(name))
                .findFirst());
    }

    @DeleteMapping("/shovels/vhost/{vhost}/{name}")
    @RequiresTag(Tag.POLICYMAKER)
    ResponseEntity<Object> delete(@PathVariable String vhost, @PathVariable String name) {
        return ApiResponses.of(commands.apply(ShovelMutations.delete(vhost, name)));
    }

    @DeleteMapping("/shovels/vhost/{vhost}/{name}/restart")
    @RequiresTag(Tag.POLICYMAKER)
    ResponseEntity<Object> restart(@PathVariable String vhost, @PathVariable String name) {
        return ApiResponses.of(commands.apply(ShovelMutations.restart(vhost, name)));
    }
}

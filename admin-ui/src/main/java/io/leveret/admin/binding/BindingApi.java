package io.leveret.admin.binding;

import io.leveret.admin.cluster.BindingMutations;
import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.VhostFilter;
import io.leveret.model.control.BindingDeclaration;
import io.leveret.model.view.BindingView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Serves /api/bindings. The path segment before the destination is q for a queue or e for an exchange. */
@Api
class BindingApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    BindingApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/bindings")
    Object bindings(HttpServletRequest request, SignedInUser user) {
        List<BindingView> bindings = queries.list(ControlPath.of("bindings"), BindingView.class);
        return ListQuery.unpaged(request).apply(VhostFilter.filter(bindings, BindingView::vhost, user::maySee));
    }

    @GetMapping("/bindings/{vhost}")
    Object bindings(@PathVariable String vhost, HttpServletRequest request) {
        return ListQuery.unpaged(request).apply(queries.list(ControlPath.of("bindings", vhost), BindingView.class));
    }

    @GetMapping("/bindings/{vhost}/e/{source}/{kind:[eq]}/{destination}")
    Object bindings(
            @PathVariable String vhost,
            @PathVariable String source,
            @PathVariable String kind,
            @PathVariable String destination,
            HttpServletRequest request) {
        return ListQuery.unpaged(request)
                .apply(queries.list(BindingMutations.path(vhost, source, kind, destination), BindingView.class));
    }

    @PostMapping("/bindings/{vhost}/e/{source}/{kind:[eq]}/{destination}")
    ResponseEntity<Object> bind(
            @PathVariable String vhost,
            @PathVariable String source,
            @PathVariable String kind,
            @PathVariable String destination,
            @RequestBody(required = false) byte @Nullable [] body) {
        JsonBody binding = JsonBody.of(body);
        BindingDeclaration declaration =
                new BindingDeclaration(binding.text("routing_key", ""), binding.object("arguments"));
        return ApiResponses.of(commands.apply(BindingMutations.bind(vhost, source, kind, destination, declaration)));
    }

    @GetMapping("/bindings/{vhost}/e/{source}/{kind:[eq]}/{destination}/{key}")
    Object binding(
            @PathVariable String vhost,
            @PathVariable String source,
            @PathVariable String kind,
            @PathVariable String destination,
            @PathVariable String key,
            HttpServletRequest request) {
        ControlPath path =
                BindingMutations.path(vhost, source, kind, destination).plus(key);
        return ListQuery.selectColumns(request, ApiException.orNotFound(queries.find(path, BindingView.class)));
    }

    @DeleteMapping("/bindings/{vhost}/e/{source}/{kind:[eq]}/{destination}/{key}")
    ResponseEntity<Object> unbind(
            @PathVariable String vhost,
            @PathVariable String source,
            @PathVariable String kind,
            @PathVariable String destination,
            @PathVariable String key) {
        return ApiResponses.of(commands.apply(BindingMutations.unbind(vhost, source, kind, destination, key)));
    }
}

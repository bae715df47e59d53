package io.leveret.admin.parameter;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.VhostFilter;
import io.leveret.model.control.Value;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.view.GlobalParameterView;
import io.leveret.model.view.ParameterView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Serves /api/parameters and /api/global-parameters. */
@Api
@RequiresTag(Tag.POLICYMAKER)
class ParameterApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    ParameterApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/parameters")
    Object parameters(HttpServletRequest request, SignedInUser user) {
        return listInUserVhosts(ControlPath.of("parameters"), request, user);
    }

    @GetMapping("/parameters/{component}")
    Object parameters(@PathVariable String component, HttpServletRequest request, SignedInUser user) {
        return listInUserVhosts(ControlPath.of("parameters", component), request, user);
    }

    @GetMapping("/parameters/{component}/{vhost}")
    Object parameters(@PathVariable String component, @PathVariable String vhost, SignedInUser user) {
        return listVisible(ControlPath.of("parameters", component, vhost), user);
    }

    @GetMapping("/parameters/{component}/{vhost}/{name}")
    Object parameter(
            @PathVariable String component, @PathVariable String vhost, @PathVariable String name, SignedInUser user) {
        return ApiException.orNotFound(queries.find(path(component, vhost, name), ParameterView.class)
                .filter(param -> isVisibleTo(param, user)));
    }

    @PutMapping("/parameters/{component}/{vhost}/{name}")
    ResponseEntity<Object> save(
            @PathVariable String component,
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestBody(required = false) byte @Nullable [] body) {
        Value value = new Value(JsonBody.of(body).require("value").get("value"));
        return ApiResponses.of(commands.apply(
                Mutation.put(component + " parameter", vhost, name, path(component, vhost, name), value)));
    }

    @DeleteMapping("/parameters/{component}/{vhost}/{name}")
    ResponseEntity<Object> delete(
            @PathVariable String component, @PathVariable String vhost, @PathVariable String name) {
        return ApiResponses.of(
                commands.apply(Mutation.delete(component + " parameter", vhost, name, path(component, vhost, name))));
    }

    @GetMapping("/global-parameters")
    Object globalParameters(HttpServletRequest request) {
        return ListQuery.of(request)
                .apply(queries.list(ControlPath.of("global-parameters"), GlobalParameterView.class));
    }

    @GetMapping("/global-parameters/{name}")
    Object globalParameter(@PathVariable String name) {
        return ApiException.orNotFound(
                queries.find(ControlPath.of("global-parameters", name), GlobalParameterView.class));
    }

    @PutMapping("/global-parameters/{name}")
    ResponseEntity<Object> saveGlobal(
            @PathVariable String name, @RequestBody(required = false) byte @Nullable [] body) {
        Value value = new Value(JsonBody.of(body).require("value").get("value"));
        return ApiResponses.of(commands.apply(
                Mutation.put("global parameter", "", name, ControlPath.of("global-parameters", name), value)));
    }

    @DeleteMapping("/global-parameters/{name}")
    ResponseEntity<Object> deleteGlobal(@PathVariable String name) {
        return ApiResponses.of(commands.apply(
                Mutation.delete("global parameter", "", name, ControlPath.of("global-parameters", name))));
    }

    private Object listInUserVhosts(ControlPath path, HttpServletRequest request, SignedInUser user) {
        return ListQuery.of(request)
                .apply(VhostFilter.filter(listVisible(path, user), ParameterView::vhost, user::maySee));
    }

    private List<ParameterView> listVisible(ControlPath path, SignedInUser user) {
        return queries.list(path, ParameterView.class).stream()
                .filter(param -> isVisibleTo(param, user))
                .toList();
    }

    private static boolean isVisibleTo(ParameterView param, SignedInUser user) {
        return user.isAdministrator() || !ParameterDefinition.isStandbyLink(param.component(), param.value());
    }

    private static ControlPath path(String component, String vhost, String name) {
        return ControlPath.of("parameters", component, vhost, name);
    }
}

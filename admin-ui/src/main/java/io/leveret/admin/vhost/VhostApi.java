package io.leveret.admin.vhost;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.LimitMutations;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SampleWindows;
import io.leveret.admin.web.api.VhostFilter;
import io.leveret.model.control.Value;
import io.leveret.model.control.VhostDeclaration;
import io.leveret.model.view.PermissionView;
import io.leveret.model.view.TopicPermissionView;
import io.leveret.model.view.VhostLimitsView;
import io.leveret.model.view.VhostView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Serves /api/vhosts and /api/vhost-limits. */
@Api
class VhostApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    VhostApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/vhosts")
    Object vhosts(HttpServletRequest request, SignedInUser user) {
        List<VhostView> vhosts = queries.list(SampleWindows.of(request, ControlPath.of("vhosts")), VhostView.class);
        return ListQuery.of(request).apply(VhostFilter.filter(vhosts, VhostView::name, user::mayList));
    }

    @GetMapping("/vhosts/{vhost}")
    Object vhost(@PathVariable String vhost, HttpServletRequest request) {
        ControlPath path = SampleWindows.of(request, VhostMutations.path(vhost));
        return ListQuery.selectColumns(request, ApiException.orNotFound(queries.find(path, VhostView.class)));
    }

    @PutMapping("/vhosts/{vhost}")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> save(@PathVariable String vhost, @RequestBody(required = false) byte @Nullable [] body) {
        JsonBody fields = JsonBody.of(body);
        VhostDeclaration declaration = new VhostDeclaration(
                fields.has("description") ? fields.text("description", "") : null,
                fields.has("tags") ? fields.stringList("tags") : null,
                fields.has("tracing") ? Boolean.valueOf(fields.bool("tracing", false)) : null,
                fields.has("default_queue_type") ? fields.text("default_queue_type", "") : null);
        return ApiResponses.of(commands.apply(VhostMutations.save(vhost, declaration)));
    }

    @DeleteMapping("/vhosts/{vhost}")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> delete(@PathVariable String vhost) {
        return ApiResponses.of(commands.apply(VhostMutations.delete(vhost)));
    }

    @PostMapping("/vhosts/{vhost}/deletion/protection")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> protect(@PathVariable String vhost) {
        return ApiResponses.of(commands.apply(VhostMutations.setProtection(vhost, true)));
    }

    @DeleteMapping("/vhosts/{vhost}/deletion/protection")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> unprotect(@PathVariable String vhost) {
        return ApiResponses.of(commands.apply(VhostMutations.setProtection(vhost, false)));
    }

    /** Exists for RabbitMQ compatibility. Only checks that the node is up, as every vhost runs on every node. */
    @PostMapping("/vhosts/{vhost}/start/{node}")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> start(@PathVariable String vhost, @PathVariable String node) {
        VhostView view =
                ApiException.orNotFound(queries.find(VhostMutations.path(vhost).withoutStats(), VhostView.class));
        if (!view.clusterState().containsKey(node)) {
            throw ApiException.badRequest("Request to node " + node + " failed with nodedown");
        }
        return ResponseEntity.noContent().build();
    }

    @GetMapping("/vhosts/{vhost}/permissions")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object permissions(@PathVariable String vhost) {
        return queries.list(VhostMutations.path(vhost).plus("permissions"), PermissionView.class);
    }

    @GetMapping("/vhosts/{vhost}/topic-permissions")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object topicPermissions(@PathVariable String vhost) {
        return queries.list(VhostMutations.path(vhost).plus("topic-permissions"), TopicPermissionView.class);
    }

    @GetMapping("/vhost-limits")
    Object limits(SignedInUser user) {
        List<VhostLimitsView> limits = queries.list(ControlPath.of("vhost-limits"), VhostLimitsView.class);
        return VhostFilter.filter(limits, VhostLimitsView::vhost, user::maySee);
    }

    @GetMapping("/vhost-limits/{vhost}")
    Object limits(@PathVariable String vhost) {
        return queries.list(ControlPath.of("vhost-limits", vhost), VhostLimitsView.class);
    }

    @PutMapping("/vhost-limits/{vhost}/{limit}")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> setLimit(
            @PathVariable String vhost,
            @PathVariable String limit,
            @RequestBody(required = false) byte @Nullable [] body) {
        Value value = new Value(JsonBody.of(body).require("value").get("value"));
        return ApiResponses.of(commands.apply(LimitMutations.setVhostLimit(vhost, limit, value)));
    }

    @DeleteMapping("/vhost-limits/{vhost}/{limit}")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> clearLimit(@PathVariable String vhost, @PathVariable String limit) {
        return ApiResponses.of(commands.apply(LimitMutations.clearVhostLimit(vhost, limit)));
    }
}

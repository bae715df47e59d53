package io.leveret.admin.policy;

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
import io.leveret.admin.web.api.DryRun;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SupportsDryRun;
import io.leveret.admin.web.api.VhostFilter;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.view.PolicyView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;

/** Serves /api/policies and /api/operator-policies. Checks only for required fields; the nodes validate the rest. */
@Api
class PolicyApi {
    private static final String POLICIES = "policies";
    private static final String OPERATOR_POLICIES = "operator-policies";

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    PolicyApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/policies")
    Object policies(HttpServletRequest request, SignedInUser user) {
        return listAll(POLICIES, request, user);
    }

    @GetMapping("/policies/{vhost}")
    Object policies(@PathVariable String vhost, HttpServletRequest request) {
        return ListQuery.unpaged(request).apply(queries.list(ControlPath.of(POLICIES, vhost), PolicyView.class));
    }

    @GetMapping("/policies/{vhost}/{name}")
    @RequiresTag(Tag.POLICYMAKER)
    Object policy(@PathVariable String vhost, @PathVariable String name, HttpServletRequest request) {
        return getOne(POLICIES, vhost, name, request);
    }

    @PutMapping("/policies/{vhost}/{name}")
    @RequiresTag(Tag.POLICYMAKER)
    @SupportsDryRun
    ResponseEntity<Object> save(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestBody(required = false) byte @Nullable [] body,
            HttpServletRequest request) {
        return put(POLICIES, "policy", vhost, name, body, request);
    }

    @DeleteMapping("/policies/{vhost}/{name}")
    @RequiresTag(Tag.POLICYMAKER)
    @SupportsDryRun
    ResponseEntity<Object> delete(@PathVariable String vhost, @PathVariable String name, HttpServletRequest request) {
        return remove(POLICIES, "policy", vhost, name, request);
    }

    @GetMapping("/operator-policies")
    Object operatorPolicies(HttpServletRequest request, SignedInUser user) {
        return listAll(OPERATOR_POLICIES, request, user);
    }

    @GetMapping("/operator-policies/{vhost}")
    Object operatorPolicies(@PathVariable String vhost, HttpServletRequest request) {
        return ListQuery.unpaged(request)
                .apply(queries.list(ControlPath.of(OPERATOR_POLICIES, vhost), PolicyView.class));
    }

    @GetMapping("/operator-policies/{vhost}/{name}")
    @RequiresTag(Tag.POLICYMAKER)
    Object operatorPolicy(@PathVariable String vhost, @PathVariable String name, HttpServletRequest request) {
        return getOne(OPERATOR_POLICIES, vhost, name, request);
    }

    @PutMapping("/operator-policies/{vhost}/{name}")
    @RequiresTag(Tag.ADMINISTRATOR)
    @SupportsDryRun
    ResponseEntity<Object> saveOperatorPolicy(
            @PathVariable String vhost,
            @PathVariable String name,
            @RequestBody(required = false) byte @Nullable [] body,
            HttpServletRequest request) {
        return put(OPERATOR_POLICIES, "operator policy", vhost, name, body, request);
    }

    @DeleteMapping("/operator-policies/{vhost}/{name}")
    @RequiresTag(Tag.ADMINISTRATOR)
    @SupportsDryRun
    ResponseEntity<Object> deleteOperatorPolicy(
            @PathVariable String vhost, @PathVariable String name, HttpServletRequest request) {
        return remove(OPERATOR_POLICIES, "operator policy", vhost, name, request);
    }

    private Object listAll(String path, HttpServletRequest request, SignedInUser user) {
        List<PolicyView> policies = queries.list(ControlPath.of(path), PolicyView.class);
        return ListQuery.unpaged(request).apply(VhostFilter.filter(policies, PolicyView::vhost, user::maySee));
    }

    private Object getOne(String path, String vhost, String name, HttpServletRequest request) {
        return ListQuery.selectColumns(
                request, ApiException.orNotFound(queries.find(ControlPath.of(path, vhost, name), PolicyView.class)));
    }

    private ResponseEntity<Object> remove(
            String path, String kind, String vhost, String name, HttpServletRequest request) {
        ControlPath policy = ControlPath.of(path, vhost, name);
        if (DryRun.isRequested(request)) {
            return ResponseEntity.ok(queries.get(policy.plus("deletion"), PolicyPreview.class));
        }
        return ApiResponses.of(commands.apply(Mutation.delete(kind, vhost, name, policy)));
    }

    private ResponseEntity<Object> put(
            String path, String kind, String vhost, String name, byte @Nullable [] body, HttpServletRequest request) {
        JsonBody policy = JsonBody.of(body).require("pattern", "definition");
        if (DryRun.isRequested(request)) {
            Map<String, Object> draft = new LinkedHashMap<>(policy.fields());
            draft.putAll(Map.of("vhost", vhost, "name", name));
            return ResponseEntity.ok(queries.query(ControlPath.of(path, "preview"), draft, PolicyPreview.class));
        }
        return ApiResponses.of(
                commands.apply(Mutation.put(kind, vhost, name, ControlPath.of(path, vhost, name), policy.fields())));
    }
}

package io.leveret.admin.policy;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiRequests;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.JsonBody;
import io.leveret.admin.web.api.SelectorGuard;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.api.Query;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Map;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PutMapping;

/** Serves changes of policies and operator policies, and turns a dry run into a preview. The nodes validate them. */
@Api
class PolicyApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    PolicyApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @PutMapping({"/policies/{vhost}/{name}", "/operator-policies/{vhost}/{name}"})
    ResponseEntity<Object> save(JsonBody body, HttpServletRequest request) {
        Call<?> call = ApiRequests.call(request);
        Map<String, Object> policy = body.fields();
        if (SelectorGuard.isSet(request, Query.DRY_RUN)) {
            policy.putAll(call.variables());
            return ResponseEntity.ok(queries.get(operations(call).preview.at().withBody(policy)));
        }
        return ApiResponses.of(commands.apply(call.withBody(policy)));
    }

    @DeleteMapping({"/policies/{vhost}/{name}", "/operator-policies/{vhost}/{name}"})
    ResponseEntity<Object> delete(HttpServletRequest request) {
        Call<?> call = ApiRequests.call(request);
        return SelectorGuard.isSet(request, Query.DRY_RUN)
                ? ResponseEntity.ok(queries.get(operations(call).previewDeletion.at(call.variables())))
                : ApiResponses.of(commands.apply(call));
    }

    private static PolicyOperations operations(Call<?> call) {
        return PolicyOperations.forPath(call.operation().template().pattern());
    }
}

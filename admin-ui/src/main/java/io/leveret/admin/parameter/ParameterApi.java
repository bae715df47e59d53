package io.leveret.admin.parameter;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.VhostFilter;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.ParameterOperations;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.view.ParameterView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;

/** Lists runtime parameters, and hides those of a standby link from all but administrators. */
@Api
class ParameterApi {
    private final BrokerQueries queries;

    ParameterApi(BrokerQueries queries) {
        this.queries = queries;
    }

    @GetMapping("/parameters")
    Object parameters(HttpServletRequest request, SignedInUser user) {
        return listInUserVhosts(ParameterOperations.LIST.at(), request, user);
    }

    @GetMapping("/parameters/{component}")
    Object parameters(@PathVariable String component, HttpServletRequest request, SignedInUser user) {
        return listInUserVhosts(ParameterOperations.LIST_OF_COMPONENT.at(component), request, user);
    }

    @GetMapping("/parameters/{component}/{vhost}")
    Object parameters(@PathVariable String component, @PathVariable String vhost, SignedInUser user) {
        return listVisible(ParameterOperations.LIST_IN_VHOST.at(component, vhost), user);
    }

    @GetMapping("/parameters/{component}/{vhost}/{name}")
    Object parameter(
            @PathVariable String component, @PathVariable String vhost, @PathVariable String name, SignedInUser user) {
        return ApiException.orNotFound(queries.find(ParameterOperations.GET.at(component, vhost, name))
                .filter(param -> isVisibleTo(param, user)));
    }

    private Object listInUserVhosts(Call<List<ParameterView>> call, HttpServletRequest request, SignedInUser user) {
        return ListQuery.of(request)
                .apply(VhostFilter.filter(listVisible(call, user), ParameterView::vhost, user::maySee));
    }

    private List<ParameterView> listVisible(Call<List<ParameterView>> call, SignedInUser user) {
        return queries.get(call).stream()
                .filter(param -> isVisibleTo(param, user))
                .toList();
    }

    private static boolean isVisibleTo(ParameterView param, SignedInUser user) {
        return user.isAdministrator() || !ParameterDefinition.isStandbyLink(param.component(), param.value());
    }
}

package io.leveret.admin.web.api;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.SignedInUser;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.Query;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.support.DefaultConversionService;

/** Serves every operation that is declared as forwarded. {@link ForwardingRegistrar} maps their paths. */
@Api
class ForwardingApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    ForwardingApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    Object forward(HttpServletRequest request, SignedInUser user) {
        return send(toCall(request), request, user);
    }

    Object forwardWithBody(HttpServletRequest request, SignedInUser user, JsonBody body) {
        Call<?> call = toCall(request);
        return send(call.withBody(BodyConverter.convert(body, call.operation())), request, user);
    }

    /** Passes on only the declared query parameters, because a node also knows internal ones. */
    private static Call<?> toCall(HttpServletRequest request) {
        Call<?> call = ApiRequests.call(request);
        for (Query query : call.operation().query()) {
            call = switch (query) {
                case COLUMNS, SORTED, PAGED -> call;
                case SAMPLES -> SampleWindows.of(request, call);
                case DRY_RUN, IF_EMPTY, IF_UNUSED, LEADERS_ONLY ->
                    call.withFlag(query.names().get(0), SelectorGuard.isSet(request, query));
                case FORCE, IGNORE_CLIENTS -> withFlag(call, query.names().get(0), request);
                default -> withValues(call, query.names(), request);
            };
        }
        return call;
    }

    private static Call<?> withFlag(Call<?> call, String name, HttpServletRequest request) {
        String value = request.getParameter(name);
        try {
            return call.withFlag(
                    name,
                    Boolean.TRUE.equals(
                            DefaultConversionService.getSharedInstance().convert(value, Boolean.class)));
        } catch (ConversionException e) {
            throw ApiException.badRequest("invalid value '" + value + "' for parameter " + name);
        }
    }

    private static Call<?> withValues(Call<?> call, List<String> names, HttpServletRequest request) {
        Call<?> result = call;
        for (String name : names) {
            String value = request.getParameter(name);
            result = value == null ? result : result.with(name, value);
        }
        return result;
    }

    private Object send(Call<?> call, HttpServletRequest request, SignedInUser user) {
        if (!call.operation().isReadOnly()) {
            return ApiResponses.of(commands.apply(call));
        }
        List<Query> query = call.operation().query();
        Object response = Visibility.require(queries.get(call), user);
        if (!(response instanceof List<?> all)) {
            return query.contains(Query.COLUMNS) ? ListQuery.selectColumns(request, response) : response;
        }
        List<?> visible = Visibility.filter(all, user);
        if (query.contains(Query.PAGED)) {
            return ListQuery.of(request).apply(visible);
        }
        return query.contains(Query.SORTED) ? ListQuery.unpaged(request).apply(visible) : visible;
    }
}

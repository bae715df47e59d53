package io.leveret.admin.overview;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.model.api.ProblemOperations;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemList;
import io.leveret.model.problem.ProblemQuery;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves /api/problems: the list of problems, as far as the user may see it. */
@Api
class ProblemApi {
    private final BrokerQueries queries;

    ProblemApi(BrokerQueries queries) {
        this.queries = queries;
    }

    @GetMapping("/problems")
    ProblemList all(
            @RequestParam(required = false) @Nullable String kind,
            @RequestParam(required = false) @Nullable String severity,
            @RequestParam(required = false) @Nullable String limit,
            SignedInUser user) {
        return list(parse(kind, severity, limit), user.isAdministrator() ? null : Set.copyOf(user.vhosts()), user);
    }

    @GetMapping("/problems/{vhost}")
    ProblemList inVhost(
            @PathVariable String vhost,
            @RequestParam(required = false) @Nullable String kind,
            @RequestParam(required = false) @Nullable String severity,
            @RequestParam(required = false) @Nullable String limit,
            SignedInUser user) {
        // An empty list for a misspelt vhost would look healthy.
        queries.get(VhostOperations.GET.at(vhost).withoutStats());
        return list(parse(kind, severity, limit), Set.of(vhost), user);
    }

    private ProblemList list(ProblemQuery query, @Nullable Set<String> vhosts, SignedInUser user) {
        return queries.find(ProblemOperations.QUERY.at().withBody(query.visibleTo(vhosts, user.tags())))
                .orElseThrow(
                        () -> new BrokerUnavailableException("the node that responded runs a release before 1.4.0"));
    }

    private static ProblemQuery parse(@Nullable String kinds, @Nullable String severity, @Nullable String limit) {
        try {
            return new ProblemQuery(
                    null,
                    null,
                    kinds == null ? null : parseKinds(kinds),
                    severity,
                    limit == null ? ProblemQuery.DEFAULT_LIMIT : Integer.parseInt(limit));
        } catch (NumberFormatException e) {
            throw ApiException.badRequest("limit must be a whole number from 0 to " + ProblemQuery.MAX_LIMIT);
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** Refuses an unknown kind, since the empty list for a misspelt one would look healthy. */
    private static Set<String> parseKinds(String list) {
        Set<String> kinds = Set.copyOf(List.of(list.split(",", -1)));
        if (kinds.stream().anyMatch(kind -> ProblemKind.of(kind) == null)) {
            throw ApiException.badRequest("kind must name kinds of problem, such as node_down, separated by commas");
        }
        return kinds;
    }
}

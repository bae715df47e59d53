package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.control.DiagnosisQuery;
import io.leveret.model.view.DiagnosisList;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves /api/diagnoses: the queues whose flow of messages has a problem, worst first. */
@Api
class DiagnosisApi {
    private static final int DEFAULT_LIMIT = 100;

    private final BrokerQueries queries;
    private final QueueList queueList;

    DiagnosisApi(BrokerQueries queries, QueueList queueList) {
        this.queries = queries;
        this.queueList = queueList;
    }

    @GetMapping("/diagnoses")
    DiagnosisList all(@RequestParam(required = false) @Nullable String limit, SignedInUser user) {
        return queueList.diagnoses(query(user.isAdministrator() ? null : Set.copyOf(user.vhosts()), limit));
    }

    @GetMapping("/diagnoses/{vhost}")
    DiagnosisList inVhost(@PathVariable String vhost, @RequestParam(required = false) @Nullable String limit) {
        // An empty list for a misspelt vhost would look healthy.
        queries.get(VhostOperations.GET.at(vhost).withoutStats());
        return queueList.diagnoses(query(Set.of(vhost), limit));
    }

    private static DiagnosisQuery query(@Nullable Set<String> vhosts, @Nullable String limit) {
        try {
            return new DiagnosisQuery(vhosts, limit == null ? DEFAULT_LIMIT : Integer.parseInt(limit));
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest("limit must be a whole number from 0 to " + DiagnosisQuery.MAX_LIMIT);
        }
    }
}

package io.leveret.node.control.problems;

import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.ProblemOperations;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import java.util.function.Supplier;

/** Serves the list of problems, and this node's contribution to the lists of its peers. */
public final class ProblemResource {
    private final Supplier<ProblemCollector> collector;

    public ProblemResource(Supplier<ProblemCollector> collector) {
        this.collector = collector;
    }

    public void addTo(Routes routes) {
        routes.add(
                        ProblemOperations.QUERY,
                        request -> HandlerResponse.ok(collector.get().list(query(request))))
                .add(
                        PeerOperations.FINDINGS,
                        request -> HandlerResponse.ok(collector.get().localFindings(query(request))));
    }

    private static ProblemQuery query(ControlRequest request) {
        request.requiredField("limit");
        return request.json(ProblemQuery.class);
    }
}

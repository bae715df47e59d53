package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ProblemKind;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.ResilientAuthBackend;
import java.util.ArrayList;
import java.util.List;

/** Reports the authentication backends that this node cannot use. */
public record AuthBackendProblems(NodeName node, Authenticator authenticator) implements ProblemSource {
    @Override
    public List<Finding> find() {
        List<String> sentences = new ArrayList<>();
        long since = Long.MAX_VALUE;
        for (ResilientAuthBackend backend : authenticator.externalBackends()) {
            String reason = backend.failureReason();
            if (reason != null) {
                sentences.add("Backend '" + backend.name() + "' is unavailable: " + reason + ".");
                since = Math.min(since, backend.failingSinceMillis());
            }
        }
        if (sentences.isEmpty()) {
            return List.of();
        }
        ProblemKind kind = ProblemKind.AUTH_BACKEND_DOWN;
        return List.of(Finding.ofNode(kind, node, String.join(" ", sentences) + " Users may be unable to log in.")
                .since(since)
                .nextStep(NextStep.run(kind.nextStep() + " Then check it.", "check_auth_backends", "--all-nodes")));
    }
}

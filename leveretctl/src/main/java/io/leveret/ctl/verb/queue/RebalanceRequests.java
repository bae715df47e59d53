package io.leveret.ctl.verb.queue;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Invocation;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.Operation.Call;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Previews or cancels a queue rebalance. See {@link QueueOperationWaiter} for starting a rebalance. */
final class RebalanceRequests {
    private RebalanceRequests() {}

    static void preview(Invocation call, Call<?> request) {
        boolean hasType = request.operation() == ClusterOperations.PLAN_TYPE;
        JsonNode plan = call.request(request)
                .bodyOrThrow(hasType ? unsupportedType(call) : unsupportedOption(call, "--dry-run"));
        List<String> lines = new ArrayList<>();
        plan.path("replicas").forEach(moves -> lines.add(describeMoves(moves, "replica")));
        plan.path("leaders").forEach(moves -> lines.add(describeMoves(moves, "leader")));
        if (lines.isEmpty()) {
            lines.add("Nothing would move");
        }
        plan.path("notes").forEach(note -> lines.add(note.asString("")));
        call.printResult(String.join("\n", lines), plan);
    }

    private static String describeMoves(JsonNode moves, String noun) {
        int count = moves.path("queues").asInt();
        return count + " " + noun + (count == 1 ? "" : "s") + " would move from "
                + moves.path("from").asString("") + " to " + moves.path("to").asString("");
    }

    static void cancel(Invocation call) {
        if (call.has("dry-run")) {
            call.printInfo("Dry run: nothing was cancelled.");
            return;
        }
        JsonNode result =
                call.request(ClusterOperations.CANCEL_REBALANCE.at()).bodyOrThrow(unsupportedOption(call, "--cancel"));
        int count = result.path("cancelled").asInt();
        call.printResult(
                count == 0 ? "No replica is moving" : "Cancelled the rebalance. Moves undone: " + count, result);
    }

    static CtlException unsupportedType(Invocation call) {
        return CtlException.error(
                CtlException.UNAVAILABLE,
                "a rebalance by queue type needs Leveret 1.2.0 or later on " + call.node()
                        + ". Upgrade it, or run 'rebalance all' with --queue-pattern");
    }

    private static CtlException unsupportedOption(Invocation call, String option) {
        return CtlException.error(
                CtlException.UNAVAILABLE, "rebalance " + option + " needs Leveret 1.1.0 or later on " + call.node());
    }
}

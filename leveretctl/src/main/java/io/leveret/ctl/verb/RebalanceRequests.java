package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Invocation;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The dry run and the cancellation of a rebalance. {@link QueueOperationWaiter} runs one. */
final class RebalanceRequests {
    private RebalanceRequests() {}

    static void preview(Invocation call, String query) {
        JsonNode plan = call.client()
                .ask("GET", "/rebalance/plan" + (query.isEmpty() ? "" : "?" + query), null)
                .found(tooOld(call, "--dry-run"));
        List<String> lines = new ArrayList<>();
        plan.path("replicas").forEach(moves -> lines.add(line(moves, "replica")));
        plan.path("leaders").forEach(moves -> lines.add(line(moves, "leader")));
        if (lines.isEmpty()) {
            lines.add("Nothing would move");
        }
        plan.path("notes").forEach(note -> lines.add(note.asString("")));
        call.tell(String.join("\n", lines), plan);
    }

    private static String line(JsonNode moves, String what) {
        int count = moves.path("queues").asInt();
        return count + " " + what + (count == 1 ? "" : "s") + " would move from "
                + moves.path("from").asString("") + " to " + moves.path("to").asString("");
    }

    static void cancel(Invocation call) {
        if (call.has("dry-run")) {
            call.say("Dry run: nothing was cancelled.");
            return;
        }
        JsonNode result = call.client().ask("DELETE", "/rebalance/queues", null).found(tooOld(call, "--cancel"));
        int count = result.path("cancelled").asInt();
        call.tell(count == 0 ? "No replica is moving" : "Cancelled the rebalance. Moves undone: " + count, result);
    }

    private static CtlException tooOld(Invocation call, String option) {
        return CtlException.error(
                CtlException.UNAVAILABLE, "rebalance " + option + " needs Leveret 1.1.0 or later on " + call.node());
    }
}

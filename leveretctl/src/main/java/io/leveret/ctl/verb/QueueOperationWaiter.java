package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Invocation;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Waits for a synchronisation or a rebalance, so that the next line of a script may stop a node. */
final class QueueOperationWaiter {
    /** How long a mirror may show no synchronisation: it has not begun yet, or the mirror is about to join. */
    private static final int IDLE_SECONDS = 30;

    private static final int REPORT_SECONDS = 2;

    private QueueOperationWaiter() {}

    /** Waits until all mirrors are in sync, for as long as one of them is synchronising. */
    static void untilInSync(Invocation call, String path) {
        long begun = System.nanoTime();
        long active = begun;
        while (true) {
            List<JsonNode> open =
                    Await.result(REPORT_SECONDS, () -> outOfSync(call, path), QueueOperationWaiter::isSettled);
            if (open.isEmpty()) {
                return;
            }
            String states = open.stream().map(QueueOperationWaiter::state).collect(Collectors.joining("; "));
            if (open.stream().anyMatch(each -> each.has("sync"))) {
                active = System.nanoTime();
            }
            if (isSettled(open) || secondsSince(active) >= IDLE_SECONDS) {
                throw CtlException.error(CtlException.UNAVAILABLE, "not all mirrors are synchronised: " + states);
            }
            List<String> alarms = AlarmVerbs.inEffect(call);
            report(
                    call,
                    begun,
                    alarms.isEmpty()
                            ? states
                            : states + ". An alarm delays synchronisation until it clears: "
                                    + String.join("; ", alarms));
        }
    }

    private static List<JsonNode> outOfSync(Invocation call, String path) {
        return call.client().get(path).path("replication").path("replicas").values().stream()
                .filter(each -> !each.path("in_sync").asBoolean())
                .toList();
    }

    private static boolean isSettled(List<JsonNode> open) {
        return open.stream().noneMatch(each -> each.path("running").asBoolean());
    }

    private static String state(JsonNode replica) {
        JsonNode sync = replica.path("sync");
        return replica.path("node").asString() + " is " + replica.path("state").asString()
                + (sync.isObject()
                        ? ", " + sync.path("messages_done") + " of " + sync.path("messages_total") + " messages"
                        : "")
                + (replica.has("reason") ? " (" + replica.path("reason").asString() + ")" : "");
    }

    /** Begins a rebalance, and waits until its replicas and leaders have moved. */
    static void rebalance(Invocation call, String query) {
        ControlClient.accepted(
                call.client().ask("POST", "/rebalance/queues" + (query.isEmpty() ? "" : "?" + query), null));
        long begun = System.nanoTime();
        while (true) {
            NodeResponse answer = Await.result(
                    REPORT_SECONDS,
                    () -> call.client().ask("GET", "/rebalance/progress", null),
                    each -> !each.isOk() || each.body().path("ended").asBoolean());
            if (answer.isMissing()) {
                call.say("The rebalance continues in the background: nodes before 1.0.0 do not report its progress");
                return;
            }
            JsonNode progress = ControlClient.accepted(answer).body();
            int replicas = progress.path("replicas_planned").asInt(0);
            String moved = "Moved "
                    + (replicas == 0 ? "" : progress.path("replicas_moved") + " of " + replicas + " replicas and ")
                    + progress.path("moved") + " of " + progress.path("planned") + " queue leaders";
            if (progress.path("ended").asBoolean()) {
                progress.path("notes").forEach(note -> call.say(note.asString("")));
                if (progress.path("moved").asInt() < progress.path("planned").asInt()
                        || progress.path("replicas_moved").asInt(0) < replicas) {
                    throw CtlException.error(
                            CtlException.UNAVAILABLE,
                            moved + ". Check that the mirrors are in sync, and run this again");
                }
                call.say(progress.path("planned").asInt() + replicas == 0 ? "No leader needs to move" : moved);
                return;
            }
            report(call, begun, moved);
        }
    }

    private static void report(Invocation call, long begun, String state) {
        int seconds = Await.seconds(call, -1);
        if (seconds >= 0 && secondsSince(begun) >= seconds) {
            throw new CtlException(
                    CtlException.TIMED_OUT,
                    "Error: timed out after " + seconds + " seconds, and the work continues. " + state);
        }
        call.say(state + " ...");
    }

    private static long secondsSince(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
    }
}

package io.leveret.ctl.verb.queue;

import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.verb.health.AlarmVerbs;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.QueueOperations;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Waits for a synchronisation or a rebalance to finish, so that a script can then safely stop a node. */
public final class QueueOperationWaiter {
    /** Grace period while no mirror reports sync progress, since a sync may be just starting or finishing. */
    private static final int IDLE_SECONDS = 30;

    private static final int REPORT_SECONDS = 2;

    private QueueOperationWaiter() {}

    /** Waits until all mirrors are in sync. Fails if mirrors remain out of sync and none is making progress. */
    static void awaitInSync(Invocation call) {
        long startNanos = System.nanoTime();
        long lastActiveNanos = startNanos;
        SyncObserver observer = new SyncObserver();
        while (true) {
            List<JsonNode> unsynced = Await.retry(
                    REPORT_SECONDS, () -> observer.observe(fetchReplicas(call)), QueueOperationWaiter::noneRunning);
            if (unsynced.isEmpty()) {
                return;
            }
            String states =
                    unsynced.stream().map(QueueOperationWaiter::describe).collect(Collectors.joining("; "));
            if (unsynced.stream().anyMatch(replica -> replica.has("sync"))) {
                lastActiveNanos = System.nanoTime();
            }
            if (observer.hasStopped()) {
                throw CtlException.error(
                        CtlException.UNAVAILABLE,
                        (observer.hasLeaderChanged()
                                        ? "the synchronisation has stopped, because the queue's leader has changed: "
                                        : "the synchronisation was cancelled: ")
                                + states + ". Run this again to continue");
            }
            if (noneRunning(unsynced) || secondsSince(lastActiveNanos) >= IDLE_SECONDS) {
                throw CtlException.error(CtlException.UNAVAILABLE, "not all mirrors are synchronised: " + states);
            }
            List<String> alarms = AlarmVerbs.activeAlarms(call);
            reportProgress(
                    call,
                    startNanos,
                    alarms.isEmpty()
                            ? states
                            : states + ". An alarm delays synchronisation until it clears: "
                                    + String.join("; ", alarms));
        }
    }

    private static List<JsonNode> fetchReplicas(Invocation call) {
        JsonNode queue = call.send(QueueOperations.GET.at(call.vhost(), call.arg(0)));
        return List.copyOf(queue.path("replication").path("replicas").values());
    }

    private static boolean noneRunning(List<JsonNode> unsynced) {
        return unsynced.stream().noneMatch(replica -> replica.path("running").asBoolean());
    }

    private static String describe(JsonNode replica) {
        JsonNode sync = replica.path("sync");
        return replica.path("node").asString() + " is " + replica.path("state").asString()
                + (sync.isObject()
                        ? ", " + sync.path("messages_done") + " of " + sync.path("messages_total") + " messages"
                        : "")
                + (replica.has("reason") ? " (" + replica.path("reason").asString() + ")" : "");
    }

    /** Starts a rebalance, and waits until its replicas and leaders have moved. */
    public static void rebalance(Invocation call, Call<?> request) {
        Response started = call.request(request);
        if (started.isMissing() && request.operation() == ClusterOperations.REBALANCE_TYPE) {
            throw RebalanceRequests.unsupportedType(call);
        }
        started.bodyOrThrow();
        long startNanos = System.nanoTime();
        while (true) {
            Response response = Await.retry(
                    REPORT_SECONDS,
                    () -> call.request(ClusterOperations.PROGRESS.at()),
                    result -> !result.isOk() || result.body().path("ended").asBoolean());
            if (response.isMissing()) {
                call.printInfo(
                        "The rebalance continues in the background: nodes before 1.0.0 do not report its progress");
                return;
            }
            JsonNode progress = response.bodyOrThrow();
            int plannedReplicas = progress.path("replicas_planned").asInt(0);
            String summary = "Moved "
                    + (plannedReplicas == 0
                            ? ""
                            : progress.path("replicas_moved") + " of " + plannedReplicas + " replicas and ")
                    + progress.path("moved") + " of " + progress.path("planned") + " queue leaders";
            if (progress.path("ended").asBoolean()) {
                progress.path("notes").forEach(note -> call.printInfo(note.asString("")));
                if (progress.path("cancelled").asBoolean(false)) {
                    throw CtlException.error(CtlException.UNAVAILABLE, "the rebalance was cancelled. " + summary);
                }
                if (progress.path("moved").asInt() < progress.path("planned").asInt()
                        || progress.path("replicas_moved").asInt(0) < plannedReplicas) {
                    throw CtlException.error(
                            CtlException.UNAVAILABLE,
                            summary + ". Check that the mirrors are in sync, and run this again");
                }
                call.printInfo(
                        progress.path("planned").asInt() + plannedReplicas == 0 ? "No leader needs to move" : summary);
                return;
            }
            reportProgress(call, startNanos, summary);
        }
    }

    private static void reportProgress(Invocation call, long startNanos, String state) {
        int seconds = Await.timeoutSeconds(call, -1);
        if (seconds >= 0 && secondsSince(startNanos) >= seconds) {
            throw new CtlException(
                    CtlException.TIMED_OUT,
                    "Error: timed out after " + seconds + " seconds, and the work continues. " + state);
        }
        call.printInfo(state + " ...");
    }

    private static long secondsSince(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
    }
}

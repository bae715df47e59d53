package io.leveret.ctl.backup;

import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Invocation;
import io.leveret.model.PercentEncoding;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** One queue of a running cluster, as backup and restore ask it. All their requests may be repeated. */
final class QueueBackupClient {
    /** The queue does not exist. */
    static final int GONE = 410;

    private static final int UNAVAILABLE = 503;
    private static final int NO_ANSWER = 504;
    private static final int AWAIT_SECONDS = 60;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Invocation call;
    private final String vhost;
    private final String name;
    private long toldAt = System.nanoTime();

    QueueBackupClient(Invocation call, String vhost, String name) {
        this.call = call;
        this.vhost = vhost;
        this.name = name;
    }

    /** Waits for a queue without a leader, and for the end of an alarm. @param action the end of the path */
    NodeResponse ask(String action, Object body) {
        return Await.result(
                Await.seconds(call, AWAIT_SECONDS),
                () -> call.client().ask("POST", PercentEncoding.path("backup", vhost, name) + "/" + action, body),
                answer -> answer.status() != UNAVAILABLE && answer.status() != NO_ANSWER);
    }

    /** What is wrong with an answer that has this member when all is well; empty if nothing is. */
    static String fault(NodeResponse answer, String member) {
        if (!answer.isOk()) {
            return answer.isMissing()
                    ? "a node runs an older release, which does not support this operation. Upgrade it first"
                    : answer.reason();
        }
        JsonNode value = answer.body().path(member);
        return value.isMissingNode() ? "truncated response from the node" : "";
    }

    /** Shows that a long queue makes progress. */
    void passed(long messages) {
        if (System.nanoTime() - toldAt >= PROGRESS_NANOS) {
            toldAt = System.nanoTime();
            call.say("At message " + messages + " of " + this + " ...");
        }
    }

    @Override
    public String toString() {
        return "queue '" + name + "' in vhost '" + vhost + "'";
    }
}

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
    private static final int GATEWAY_TIMEOUT = 504;
    private static final int RETRY_TIMEOUT_SECONDS = 60;
    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Invocation invocation;
    private final String vhost;
    private final String name;
    private long lastProgressNanos = System.nanoTime();

    QueueBackupClient(Invocation invocation, String vhost, String name) {
        this.invocation = invocation;
        this.vhost = vhost;
        this.name = name;
    }

    /** Waits for a queue without a leader, and for the end of an alarm. @param action the end of the path */
    NodeResponse send(String action, Object body) {
        return Await.retry(
                Await.timeoutSeconds(invocation, RETRY_TIMEOUT_SECONDS),
                () -> invocation
                        .client()
                        .request("POST", PercentEncoding.path("backup", vhost, name) + "/" + action, body),
                response -> response.status() != UNAVAILABLE && response.status() != GATEWAY_TIMEOUT);
    }

    /** What is wrong with an answer that has this member when all is well; empty if nothing is. */
    static String errorOf(NodeResponse response, String field) {
        if (!response.isOk()) {
            return response.isMissing()
                    ? "a node runs an older release, which does not support this operation. Upgrade it first"
                    : response.reason();
        }
        JsonNode value = response.body().path(field);
        return value.isMissingNode() ? "truncated response from the node" : "";
    }

    /** Shows that a long queue makes progress. */
    void reportProgress(long messages) {
        if (System.nanoTime() - lastProgressNanos >= PROGRESS_INTERVAL_NANOS) {
            lastProgressNanos = System.nanoTime();
            invocation.printInfo("At message " + messages + " of " + this + " ...");
        }
    }

    @Override
    public String toString() {
        return "queue '" + name + "' in vhost '" + vhost + "'";
    }
}

package io.leveret.ctl.backup;

import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Invocation;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.Operation.Call;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Sends backup and restore requests for one queue of a running cluster. All requests are idempotent. */
final class QueueBackupClient {
    /** HTTP status for a queue that does not exist. */
    static final int GONE = 410;

    private static final int UNAVAILABLE = 503;
    private static final int GATEWAY_TIMEOUT = 504;
    private static final int RETRY_TIMEOUT_SECONDS = 60;
    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Invocation call;
    private final String vhost;
    private final String name;
    private long lastProgressNanos = System.nanoTime();

    QueueBackupClient(Invocation call, String vhost, String name) {
        this.call = call;
        this.vhost = vhost;
        this.name = name;
    }

    Response read(long offset, Object cursor) {
        return send(MessageOperations.BACKUP_READ.at(vhost, name).with("offset", String.valueOf(offset)), cursor);
    }

    Response restore(Object body) {
        return send(MessageOperations.BACKUP_RESTORE.at(vhost, name), body);
    }

    /** Sends a backup or restore request, and retries while the queue has no leader or an alarm is active. */
    private Response send(Call<?> request, Object body) {
        return Await.retry(
                Await.timeoutSeconds(call, RETRY_TIMEOUT_SECONDS),
                () -> call.request(request.withBody(body)),
                response -> response.status() != UNAVAILABLE && response.status() != GATEWAY_TIMEOUT);
    }

    /** Returns an error message if the response failed or lacks the given field, or else an empty string. */
    static String errorOf(Response response, String field) {
        if (!response.isOk()) {
            return response.isMissing()
                    ? "a node runs an older release, which does not support this operation. Upgrade it first"
                    : response.reason();
        }
        JsonNode value = response.body().path(field);
        return value.isMissingNode() ? "truncated response from the node" : "";
    }

    /** Prints the number of messages processed so far, at most once every ten seconds. */
    void reportProgress(long messages) {
        if (System.nanoTime() - lastProgressNanos >= PROGRESS_INTERVAL_NANOS) {
            lastProgressNanos = System.nanoTime();
            call.printInfo("At message " + messages + " of " + this + " ...");
        }
    }

    @Override
    public String toString() {
        return "queue '" + name + "' in vhost '" + vhost + "'";
    }
}

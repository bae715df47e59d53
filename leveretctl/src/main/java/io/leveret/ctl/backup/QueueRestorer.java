package io.leveret.ctl.backup;

import io.leveret.ctl.backup.BackupDirectory.SavedQueue;
import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.model.definition.QueueKind;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Restores one queue's messages. The broker tracks the progress and skips duplicates, so retries are safe. */
final class QueueRestorer {
    /** Maximum number of 1 MiB body chunks per request, well within the request size limit of 64 MiB. */
    private static final int MAX_CHUNKS = 16;
    /** Maximum number of passes over the file without progress. A leader failover can lose the last batch sent. */
    private static final int MAX_IDLE_PASSES = 3;

    private final QueueBackupClient queue;
    private final SavedQueue saved;
    private final long restoreId;
    private final boolean isTemporary;
    private long restored;
    private long queueLength;
    private String error = "";
    private boolean isMissing;

    /** Creates a restorer. {@code isTemporary} means that the queue is auto-delete or has an expiry. */
    QueueRestorer(Invocation call, SavedQueue saved, long restoreId, boolean isTemporary) {
        this.isTemporary = isTemporary;
        this.queue = new QueueBackupClient(call, saved.vhost(), saved.name());
        this.saved = saved;
        this.restoreId = restoreId;
    }

    /** Checks that the queue is absent or empty before a new restore. Returns the problem, or an empty string. */
    String checkPreconditions() {
        if (send(1, List.of())) {
            // Retained messages are merged by topic, and devices may have published some already.
            return queueLength > 0 && !saved.name().equals(QueueKind.MQTT_RETAINED_NAME)
                    ? "it already has messages, and must be absent or empty"
                    : "";
        }
        return isMissing ? "" : error;
    }

    /** Sends the messages that the queue lacks. An error stops the transfer, and appears in {@link #report}. */
    void sendMissing(BackupDirectory directory) throws IOException {
        send(1, List.of());
        for (int idlePasses = 0; error.isEmpty() && restored < saved.messages() && idlePasses < MAX_IDLE_PASSES; ) {
            long before = restored;
            directory.readPages(saved, this::sendPage);
            idlePasses += restored > before ? 0 : 1;
        }
    }

    SavedQueue saved() {
        return saved;
    }

    boolean isMissing() {
        return isMissing;
    }

    boolean isTemporary() {
        return isTemporary;
    }

    /** Whether the queue has expired or been auto-deleted, which does not count as a failure of the restore. */
    boolean isAutoDeleted() {
        return isMissing && isTemporary;
    }

    boolean isComplete() {
        return isAutoDeleted() || (error.isEmpty() && restored == saved.messages());
    }

    /** Sends a batch of messages unless it is already restored. Returns whether the queue now has the whole batch. */
    private boolean sendPage(long first, JsonNode page) {
        long last = first + page.size() - 1;
        if (restored < last) {
            if (page.size() == 1 && page.path(0).path("body").size() > MAX_CHUNKS) {
                sendInParts(first, (ObjectNode) page.path(0));
            } else {
                send(first, page);
            }
            queue.reportProgress(restored);
        }
        return error.isEmpty() && restored >= last;
    }

    private void sendInParts(long number, ObjectNode message) {
        List<JsonNode> chunks = List.copyOf(message.path("body").values());
        long size = MessagePageIterator.decodedSize(chunks);
        for (int start = 0; start < chunks.size() && error.isEmpty(); start += MAX_CHUNKS) {
            message.putArray("body").addAll(chunks.subList(start, Math.min(chunks.size(), start + MAX_CHUNKS)));
            message.putObject("part")
                    .put("offset", MessagePageIterator.decodedSize(chunks.subList(0, start)))
                    .put("size", size);
            send(number, List.of(message));
        }
    }

    private boolean send(long first, Iterable<JsonNode> messages) {
        Response result = queue.restore(Map.of("restore", restoreId, "first", first, "messages", messages));
        isMissing = result.status() == QueueBackupClient.GONE;
        error = QueueBackupClient.errorOf(result, "restored");
        restored = isMissing ? 0 : result.body().path("restored").asLong(restored);
        queueLength = result.body().path("held").asLong(queueLength);
        return error.isEmpty();
    }

    private String failureReason() {
        return error.isEmpty() ? "the queue's message count differs from the backup's" : error;
    }

    /** Returns a human-readable summary line. */
    String report() {
        if (isAutoDeleted()) {
            return "Left out " + queue + ": it expired or was auto-deleted each time before it was filled";
        } else if (!isComplete()) {
            return "Restored only " + restored + " of " + saved.messages() + " messages of " + queue + ": "
                    + failureReason();
        }
        String summary = "Restored " + restored + " messages of " + queue;
        return queueLength >= restored
                ? summary
                : summary + ". It holds " + queueLength + " now: the others have expired, were due, or were taken";
    }

    JsonNode toJson() {
        ObjectNode json = ValueFormatter.newObject()
                .put("vhost", saved.vhost())
                .put("name", saved.name())
                .put("saved", saved.messages())
                .put("restored", restored)
                .put("held", queueLength);
        return isComplete() ? json : json.put("error", failureReason());
    }

    @Override
    public String toString() {
        return queue.toString();
    }
}

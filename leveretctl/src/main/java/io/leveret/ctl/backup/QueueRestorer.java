package io.leveret.ctl.backup;

import io.leveret.ctl.backup.BackupDirectory.SavedQueue;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Restores the messages of one queue. The queue itself counts the messages that it has accepted from this restore, and
 * skips duplicates, so the CLI keeps no state between runs.
 */
final class QueueRestorer {
    /** A chunk is 1 MiB, and a request is limited to 64 MiB. */
    private static final int MAX_CHUNKS_PER_REQUEST = 16;
    /**
     * Limits passes without progress. A pass ends early if a new leader lacks the last page, or the first parts of a
     * large message.
     */
    private static final int MAX_IDLE_PASSES = 3;

    private final QueueBackupClient queue;
    private final SavedQueue savedQueue;
    private final long restoreId;
    private final boolean isTemporary;
    private long restoredCount;
    private long queueLength;
    private String error = "";
    private boolean isMissing;

    /** @param isTemporary whether the queue is auto-delete or has an expiry */
    QueueRestorer(Invocation invocation, SavedQueue savedQueue, long restoreId, boolean isTemporary) {
        this.isTemporary = isTemporary;
        this.queue = new QueueBackupClient(invocation, savedQueue.vhost(), savedQueue.name());
        this.savedQueue = savedQueue;
        this.restoreId = restoreId;
    }

    /** Returns the reason why a first run must not restore this queue, or an empty string if it may. */
    String checkPreconditions() {
        if (send(1, List.of())) {
            return queueLength > 0 ? "it already has messages, and must be absent or empty" : "";
        }
        return isMissing ? "" : error;
    }

    /** Sends the messages that the queue lacks. An error stops the transfer, and appears in {@link #report}. */
    void sendMissingMessages(BackupDirectory directory) throws IOException {
        send(1, List.of());
        for (int idlePasses = 0;
                error.isEmpty() && restoredCount < savedQueue.messages() && idlePasses < MAX_IDLE_PASSES; ) {
            long previousCount = restoredCount;
            directory.readPages(savedQueue, this::sendPage);
            idlePasses += restoredCount > previousCount ? 0 : 1;
        }
    }

    SavedQueue savedQueue() {
        return savedQueue;
    }

    boolean isMissing() {
        return isMissing;
    }

    boolean isTemporary() {
        return isTemporary;
    }

    /** Whether the queue has expired or been auto-deleted, so that it would not have kept the messages anyway. */
    boolean isAutoDeleted() {
        return isMissing && isTemporary;
    }

    boolean isComplete() {
        return isAutoDeleted() || (error.isEmpty() && restoredCount == savedQueue.messages());
    }

    /** Sends a page if necessary, and returns whether the queue now has all messages up to its end. */
    private boolean sendPage(long first, JsonNode page) {
        long last = first + page.size() - 1;
        if (restoredCount < last) {
            if (page.size() == 1 && page.path(0).path("body").size() > MAX_CHUNKS_PER_REQUEST) {
                sendInParts(first, (ObjectNode) page.path(0));
            } else {
                send(first, page);
            }
            queue.reportProgress(restoredCount);
        }
        return error.isEmpty() && restoredCount >= last;
    }

    private void sendInParts(long number, ObjectNode message) {
        List<JsonNode> chunks = List.copyOf(message.path("body").values());
        long size = MessagePageIterator.decodedSize(chunks);
        for (int start = 0; start < chunks.size() && error.isEmpty(); start += MAX_CHUNKS_PER_REQUEST) {
            message.putArray("body")
                    .addAll(chunks.subList(start, Math.min(chunks.size(), start + MAX_CHUNKS_PER_REQUEST)));
            message.putObject("part")
                    .put("offset", MessagePageIterator.decodedSize(chunks.subList(0, start)))
                    .put("size", size);
            send(number, List.of(message));
        }
    }

    private boolean send(long first, Iterable<JsonNode> messages) {
        NodeResponse response =
                queue.send("restore", Map.of("restore", restoreId, "first", first, "messages", messages));
        isMissing = response.status() == QueueBackupClient.GONE;
        error = QueueBackupClient.errorOf(response, "restored");
        restoredCount = isMissing ? 0 : response.body().path("restored").asLong(restoredCount);
        queueLength = response.body().path("held").asLong(queueLength);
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
            return "Restored only " + restoredCount + " of " + savedQueue.messages() + " messages of " + queue + ": "
                    + failureReason();
        }
        String summary = "Restored " + restoredCount + " messages of " + queue;
        return queueLength >= restoredCount
                ? summary
                : summary + ". It holds " + queueLength + " now: the others have expired, were due, or were taken";
    }

    JsonNode toJson() {
        ObjectNode json = ValueFormatter.newObject()
                .put("vhost", savedQueue.vhost())
                .put("name", savedQueue.name())
                .put("saved", savedQueue.messages())
                .put("restored", restoredCount)
                .put("held", queueLength);
        return isComplete() ? json : json.put("error", failureReason());
    }

    @Override
    public String toString() {
        return queue.toString();
    }
}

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
 * Restores the messages of one queue. The queue itself counts how many messages of this restore it has taken, and skips
 * those that come again. So the filler keeps nothing between two runs.
 */
final class QueueRestorer {
    /** Pieces have 1 MiB, and a request may have 64 MiB. */
    private static final int PIECES_MAX = 16;
    /** A pass ends early when a new leader lacks the last page, or the first parts of a large message. */
    private static final int IDLE_PASSES_MAX = 3;

    private final QueueBackupClient queue;
    private final SavedQueue saved;
    private final long restore;
    private final boolean isTemporary;
    private long restored;
    private long held;
    private String fault = "";
    private boolean isGone;

    /** @param isTemporary whether the queue is deleted by a rule of its own */
    QueueRestorer(Invocation call, SavedQueue saved, long restore, boolean isTemporary) {
        this.isTemporary = isTemporary;
        this.queue = new QueueBackupClient(call, saved.vhost(), saved.name());
        this.saved = saved;
        this.restore = restore;
    }

    /** Why a first run must not fill this queue; empty if it may. */
    String obstacle() {
        if (send(1, List.of())) {
            return held > 0 ? "it already has messages, and must be absent or empty" : "";
        }
        return isGone ? "" : fault;
    }

    /** Sends what the queue lacks. A refusal ends this, and is in the report. */
    void fill(BackupDirectory folder) throws IOException {
        send(1, List.of());
        for (int idle = 0; fault.isEmpty() && restored < saved.messages() && idle < IDLE_PASSES_MAX; ) {
            long before = restored;
            folder.readPages(saved, this::offer);
            idle += restored > before ? 0 : 1;
        }
    }

    SavedQueue saved() {
        return saved;
    }

    boolean isGone() {
        return isGone;
    }

    boolean isTemporary() {
        return isTemporary;
    }

    /** Whether the queue's own rule would not let it keep the messages anyway. */
    boolean hasEnded() {
        return isGone && isTemporary;
    }

    boolean isComplete() {
        return hasEnded() || (fault.isEmpty() && restored == saved.messages());
    }

    /** @return whether the queue has all messages up to the end of this page */
    private boolean offer(long first, JsonNode page) {
        long last = first + page.size() - 1;
        if (restored < last) {
            if (page.size() == 1 && page.path(0).path("body").size() > PIECES_MAX) {
                sendInParts(first, (ObjectNode) page.path(0));
            } else {
                send(first, page);
            }
            queue.passed(restored);
        }
        return fault.isEmpty() && restored >= last;
    }

    private void sendInParts(long number, ObjectNode message) {
        List<JsonNode> pieces = List.copyOf(message.path("body").values());
        long size = MessagePageIterator.bytes(pieces);
        for (int at = 0; at < pieces.size() && fault.isEmpty(); at += PIECES_MAX) {
            message.putArray("body").addAll(pieces.subList(at, Math.min(pieces.size(), at + PIECES_MAX)));
            message.putObject("part")
                    .put("offset", MessagePageIterator.bytes(pieces.subList(0, at)))
                    .put("size", size);
            send(number, List.of(message));
        }
    }

    private boolean send(long first, Iterable<JsonNode> messages) {
        NodeResponse answer = queue.ask("restore", Map.of("restore", restore, "first", first, "messages", messages));
        isGone = answer.status() == QueueBackupClient.GONE;
        fault = QueueBackupClient.fault(answer, "restored");
        restored = isGone ? 0 : answer.body().path("restored").asLong(restored);
        held = answer.body().path("held").asLong(held);
        return fault.isEmpty();
    }

    private String whyIncomplete() {
        return fault.isEmpty() ? "the queue's message count differs from the backup's" : fault;
    }

    /** One line for people. */
    String report() {
        if (hasEnded()) {
            return "Left out " + queue + ": it expired or was auto-deleted each time before it was filled";
        } else if (!isComplete()) {
            return "Restored only " + restored + " of " + saved.messages() + " messages of " + queue + ": "
                    + whyIncomplete();
        }
        String done = "Restored " + restored + " messages of " + queue;
        return held >= restored
                ? done
                : done + ". It holds " + held + " now: the others have expired, were due, or were taken";
    }

    JsonNode toJson() {
        ObjectNode json = ValueFormatter.NODES
                .objectNode()
                .put("vhost", saved.vhost())
                .put("name", saved.name())
                .put("saved", saved.messages())
                .put("restored", restored)
                .put("held", held);
        return isComplete() ? json : json.put("error", whyIncomplete());
    }

    @Override
    public String toString() {
        return queue.toString();
    }
}

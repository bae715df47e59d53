package io.leveret.admin.queue;

import io.leveret.admin.safety.ReplicaBadge;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.ReplicaView;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A replica table row. {@code isNeeded} means that the node is absent and may have messages the leader lacks. */
public record ReplicaRow(ReplicaBadge mark, boolean isNeeded) {
    public String behind() {
        Long behind = mark.replica().behind();
        if (mark.replica().role().equals(ReplicaView.LEADER)) {
            return behind == null ? "" : "about " + Formats.number(behind);
        }
        return behind == null ? "unknown" : Formats.number(behind);
    }

    public ReplicaView.@Nullable SyncView sync() {
        return mark.replica().sync();
    }

    /** Describes the synchronisation progress, such as "58 MB left at 12 MB/s, about 4 s". */
    public String progress() {
        ReplicaView.SyncView sync = sync();
        if (sync == null) {
            return "";
        }
        String remaining = Formats.bytes(sync.bytesLeft()) + " left";
        if (sync.bytesPerSecond() <= 0) {
            return remaining;
        }
        return remaining + " at " + Formats.bytes(sync.bytesPerSecond()) + "/s, about "
                + Formats.duration(Duration.ofSeconds(sync.bytesLeft() / sync.bytesPerSecond() + 1));
    }

    public String note() {
        String reason = mark.replica().reason();
        if (reason != null) {
            return reason;
        } else if (isNeeded) {
            return "may have messages that the leader lacks: keep its disk";
        }
        return switch (mark.replica().state()) {
            case ReplicaView.State.NOT_SYNCHRONISED ->
                "lacks the older messages; if ha-sync-mode is manual, synchronise it";
            case ReplicaView.State.LAGGING -> "gets new messages but responds slowly; catches up automatically";
            case ReplicaView.State.DOWN ->
                mark.replica().role().equals(ReplicaView.LEADER)
                        ? ""
                        : "when the node is back, only the difference is copied";
            default -> "";
        };
    }

    /** Whether there is a progress or a note to show. */
    public boolean hasDetails() {
        return sync() != null || !note().isEmpty();
    }

    public boolean mayCancel() {
        return sync() != null;
    }

    public boolean mayLead() {
        return mark.replica().state().equals(ReplicaView.State.IN_SYNC);
    }

    public boolean maySync() {
        return mark.replica().state().equals(ReplicaView.State.NOT_SYNCHRONISED);
    }

    public String rowClass() {
        return switch (mark.kind()) {
            case "warn" -> "risk";
            case "bad" -> "lost";
            default -> "";
        };
    }
}

package io.leveret.admin.policy;

import io.leveret.admin.web.text.Formats;
import io.leveret.model.control.PolicyPreview;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The work that a policy change gives the cluster. Much of it needs confirmation, even if no effect does. */
record ReplicaMoves(int leadersMoved, long bytesToCopy, int mirrorsDropped) {
    /** Smaller copies take only seconds. */
    private static final long LARGE_COPY_BYTES = 100_000_000;

    static ReplicaMoves of(@Nullable PolicyPreview preview) {
        return preview == null
                ? new ReplicaMoves(0, 0, 0)
                : new ReplicaMoves(preview.leadersMoved(), preview.bytesToCopy(), preview.mirrorsDropped());
    }

    boolean needsConfirmation() {
        return leadersMoved > 0 || mirrorsDropped > 0 || bytesToCopy > LARGE_COPY_BYTES;
    }

    /** Returns a suffix for a button label, such as ", move 1 leader, drop 2 mirrors". May be empty. */
    String buttonSuffix() {
        List<String> parts = new ArrayList<>();
        if (leadersMoved > 0) {
            parts.add("move " + Formats.count(leadersMoved, "leader"));
        }
        if (bytesToCopy > 0) {
            parts.add("copy " + Formats.bytes(bytesToCopy));
        }
        if (mirrorsDropped > 0) {
            parts.add("drop " + Formats.count(mirrorsDropped, "mirror"));
        }
        return parts.isEmpty() ? "" : ", " + String.join(", ", parts);
    }
}

package io.leveret.node.cluster.raft;

import io.leveret.node.cluster.metadata.AppliedEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** The applied prefix of this node's metadata log, for comparison with other nodes. Thread-safe. May read from disk. */
public final class AppliedLog {
    private final RatisMetadataStore store;

    public AppliedLog(RatisMetadataStore store) {
        this.store = store;
    }

    /** Returns the applied entry at an index, or null if the log no longer contains it. */
    public @Nullable AppliedEntry entryAt(long index) {
        RaftServer.Division division = store.raft().division();
        try {
            LogEntryProto entry =
                    division == null || index < 0 ? null : division.getRaftLog().get(index);
            if (entry == null) {
                return null;
            }
            CRC32C checksum = new CRC32C();
            ByteBuffer commands = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
            // Exclude the commands' trailing CRC, because a CRC over data plus its own CRC is constant.
            checksum.update(commands.limit(Math.max(commands.position(), commands.limit() - Integer.BYTES)));
            return new AppliedEntry(generation(), entry.getTerm(), index, (int) checksum.getValue());
        } catch (IOException | IllegalStateException e) {
            return null; // the log is being purged or closed
        }
    }

    public int generation() {
        return store.formation().generation();
    }

    public AppliedEntry.Match compare(List<AppliedEntry> peerEntries) {
        RaftServer.Division division = store.raft().division();
        // Use Ratis's index: unlike the store's, it includes entries without commands, where a snapshot may end.
        TermIndex lastApplied =
                division == null ? null : division.getStateMachine().getLastAppliedTermIndex();
        if (lastApplied == null) {
            return AppliedEntry.Match.UNKNOWN;
        }
        AppliedEntry.Match match = AppliedEntry.Match.SAME;
        for (AppliedEntry entry : peerEntries) {
            if (entry.generation() != generation()) {
                return AppliedEntry.Match.UNKNOWN;
            }
            boolean isAhead = entry.index() > lastApplied.getIndex();
            AppliedEntry localEntry = isAhead ? null : entryAt(entry.index());
            // Terms never decrease within a log.
            if (isAhead
                    ? entry.term() < lastApplied.getTerm()
                    : entry.term() > lastApplied.getTerm() || (localEntry != null && !localEntry.equals(entry))) {
                return AppliedEntry.Match.CONTRADICTS;
            }
            match = isAhead ? AppliedEntry.Match.UNKNOWN : match;
        }
        return match;
    }
}

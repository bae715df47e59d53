package io.leveret.node.cluster.raft;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/** The Raft operations that {@link RaftProposer} needs. Called on the metadata worker and on reply threads. */
interface RaftOperations {
    boolean isLeader();

    /** Returns the last known Raft leader, or null. */
    @Nullable
    RaftPeerId leader();

    /** Sends a command to the Raft leader. It may be applied even if the future or the reply reports a failure. */
    CompletableFuture<RaftClientReply> write(byte[] command, RaftPeerId leader);
}

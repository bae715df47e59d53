package io.leveret.node.cluster.raft;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/** What {@link RaftProposer} needs of Raft. Used on the metadata worker and on the threads that bring replies. */
interface RaftOperations {
    /** Whether this node leads Raft. */
    boolean isLeader();

    /** The Raft leader as far as this node knows, or null. */
    @Nullable
    RaftPeerId leader();

    /**
     * Sends a command to the Raft leader. The command may still be applied after a failed future or an unsuccessful
     * reply.
     */
    CompletableFuture<RaftClientReply> write(byte[] command, RaftPeerId leader);
}

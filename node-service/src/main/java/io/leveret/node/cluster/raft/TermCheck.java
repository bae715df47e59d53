package io.leveret.node.cluster.raft;

import io.leveret.model.Majority;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Verifies with a majority of the voters that no newer Raft term has started. Ratis skips that step of a linearizable
 * read if it has confirmed the same commit index before, so a deposed leader would serve stale state.
 *
 * <p>Called on the metadata worker thread. At most one request is in flight per voter. Further checks queue behind it
 * until it completes or times out.
 */
final class TermCheck {
    /** Backoff after a failed request. Each failure replaces the connection, which is too costly for every read. */
    private static final long BACKOFF_NANOS = Duration.ofMillis(250).toNanos();

    private final Function<RaftPeerId, CompletableFuture<RaftClientReply>> termRequest;
    private final Map<RaftPeerId, Peer> peers = new HashMap<>();

    TermCheck(Function<RaftPeerId, CompletableFuture<RaftClientReply>> termRequest) {
        this.termRequest = termRequest;
    }

    /** Encodes a voter's response to a term request. */
    static Message response(long term) {
        return Message.valueOf(ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(term).flip()));
    }

    /**
     * Completes when a majority has reported a term no higher than {@code term}, and fails when that has become
     * impossible. {@code participants} are the voters that the Raft read itself involves, so they need not be queried.
     */
    CompletableFuture<@Nullable Void> verify(
            long term, Collection<RaftPeerId> voters, Collection<RaftPeerId> participants, long now) {
        peers.keySet().retainAll(voters);
        List<RaftPeerId> others =
                voters.stream().filter(voter -> !participants.contains(voter)).toList();
        AtomicInteger remaining = new AtomicInteger(Majority.of(voters.size()) - (voters.size() - others.size()));
        CompletableFuture<@Nullable Void> result = new CompletableFuture<>();
        if (remaining.get() <= 0) {
            result.complete(null);
            return result;
        }
        CompletableFuture.allOf(others.stream()
                        .map(id -> peers.computeIfAbsent(id, Peer::new)
                                .confirmTerm(term, result, now)
                                .thenAccept(isConfirmed -> {
                                    if (isConfirmed && remaining.decrementAndGet() == 0) {
                                        result.complete(null);
                                    }
                                }))
                        .toArray(CompletableFuture[]::new))
                .thenRun(() -> result.completeExceptionally(new IOException("no majority confirms term " + term)));
        return result;
    }

    private final class Peer {
        private final RaftPeerId id;
        private CompletableFuture<Boolean> lastRequest = CompletableFuture.completedFuture(false);
        private volatile @Nullable Long backoffUntil;

        Peer(RaftPeerId id) {
            this.id = id;
        }

        /** Queries the peer's term after its previous request completes, unless {@code check} is done. Never fails. */
        CompletableFuture<Boolean> confirmTerm(long term, CompletableFuture<?> check, long now) {
            lastRequest = lastRequest.thenCompose(previous -> {
                Long deadline = backoffUntil;
                if (check.isDone() || (deadline != null && deadline - now > 0)) {
                    return CompletableFuture.completedFuture(false);
                }
                return termRequest.apply(id).handle((reply, failure) -> {
                    backoffUntil = failure == null ? null : now + BACKOFF_NANOS;
                    return failure == null && reply.isSuccess() && isTermAtMost(reply.getMessage(), term);
                });
            });
            return lastRequest;
        }
    }

    /** Checks the term in a response. Releases before 1.2.0 send no term, and their responses are accepted. */
    private static boolean isTermAtMost(@Nullable Message response, long term) {
        return response == null
                || response.getContent().isEmpty()
                || response.getContent().asReadOnlyByteBuffer().getLong() <= term;
    }
}

package io.leveret.node.cluster.peer;

import java.util.concurrent.CompletableFuture;

/** Breaks and inspects links for tests. */
public final class LinkProbe {
    private LinkProbe() {}

    /** The connection of the link breaks, and loses what is on its way. */
    public static void breakConnection(PeerLink link) {
        link.executor().execute(() -> ((NettyPeerLink) link).interrupt("test"));
    }

    public static long receivedBytes(PeerLink link) {
        return CompletableFuture.supplyAsync(((NettyPeerLink) link)::receivedBytes, link.executor())
                .join();
    }

    public static long waitingBytes(PeerLink link) {
        return CompletableFuture.supplyAsync(((NettyPeerLink) link)::waitingBytes, link.executor())
                .join();
    }
}

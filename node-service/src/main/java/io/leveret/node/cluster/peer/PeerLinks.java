package io.leveret.node.cluster.peer;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.runtime.SystemClock;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the open link to each peer. {@link PeerServer} and {@link PeerClient} report each connection to it when the
 * handshake succeeds or fails. A new connection resumes the previous link if both sides still have it. Thread-safe.
 */
final class PeerLinks {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLinks.class);
    private static final int MAX_FAILING_PEERS = 1_000;
    private static final String REPLACED_REASON = "replaced by a new connection";

    private final PeerConfig config;
    private final EventLoops loops;
    private final Randomness randomness;
    private final PeerServices services;
    private final NettyPeerLink.Settings settings;
    private final ConcurrentHashMap<NodeName, NettyPeerLink> links = new ConcurrentHashMap<>();
    /** The peers whose handshakes have failed since their last link came up. */
    private final ConcurrentHashMap<String, ConditionLog> handshakeFailures = new ConcurrentHashMap<>();

    private final BodyInterner interner = new BodyInterner();
    private final AtomicLong linkCounter = new AtomicLong();
    private volatile BooleanSupplier isChunkingEnabled = () -> false;
    private volatile boolean isClosed;

    /** @param maxWaitingBytes the limit on bytes queued for a peer, beyond which a stalled link is closed */
    PeerLinks(PeerConfig config, EventLoops loops, Randomness randomness, PeerServices services, long maxWaitingBytes) {
        this.config = config;
        this.loops = loops;
        this.randomness = randomness;
        this.services = services;
        this.settings = new NettyPeerLink.Settings(
                config.peerTimeoutMillis(), maxWaitingBytes, () -> isChunkingEnabled.getAsBoolean(), new SystemClock());
    }

    void enableChunkingWhen(BooleanSupplier condition) {
        isChunkingEnabled = condition;
    }

    PeerConfig config() {
        return config;
    }

    EventLoops loops() {
        return loops;
    }

    Randomness randomness() {
        return randomness;
    }

    SerialExecutor executorOf(Channel channel) {
        return loops.executorFor(channel);
    }

    byte[] newNonce() {
        byte[] nonce = new byte[PeerProof.NONCE_BYTES];
        randomness.fill(nonce);
        return nonce;
    }

    @Nullable
    PeerLink find(NodeName peer) {
        return links.get(peer);
    }

    /** Closes all links, including any that are established later. */
    void close() {
        isClosed = true;
        links.values().forEach(link -> link.close("this node is stopping"));
    }

    /** Returns the event loops that a connection to the peer may use. An existing link must stay on its loop. */
    EventLoopGroup groupFor(String peer) {
        NettyPeerLink link = peer.isEmpty() ? null : links.get(new NodeName(peer));
        return link == null ? loops.group() : loops.groupOf(link.executor());
    }

    /** Drops the old connection to the peer, if any, and returns where to resume. Runs on the new connection's loop. */
    ResumePosition prepareResume(NodeName peer, long boot, Channel channel) {
        NettyPeerLink link = links.get(peer);
        return link != null && link.peerBoot() == boot && link.executor() == executorOf(channel)
                ? link.interrupt(REPLACED_REASON)
                : ResumePosition.NONE;
    }

    /** Resumes a link or starts a new one, as the accepting peer has decided. Called on the connection's loop. */
    void onOutboundAuthenticated(AuthenticatedConnection conn, ResumePosition position) {
        NettyPeerLink link = links.get(conn.peer());
        if (link == null || !link.matches(conn.boot(), position) || link.executor() != executorOf(conn.channel())) {
            startLink(conn, position.linkId(), () -> {});
        } else if (!link.resume(conn, position)) {
            conn.channel().close();
        }
    }

    /** Resumes the link that an inbound connection requests, or starts a new one. Called on the connection's loop. */
    void onInboundAuthenticated(AuthenticatedConnection conn, ResumePosition position, PeerHandshake handshake) {
        NettyPeerLink link = links.get(conn.peer());
        if (link != null && link.peerBoot() > conn.boot()) {
            // A process that has been replaced must not disconnect its successor before it exits.
            conn.channel().close();
        } else if (link != null && link.matches(conn.boot(), position)) {
            loops.move(conn.channel(), link.executor(), () -> resumeLink(link, conn, position, handshake));
        } else {
            startLink(conn, handshake);
        }
    }

    private void resumeLink(
            NettyPeerLink link, AuthenticatedConnection conn, ResumePosition position, PeerHandshake handshake) {
        ResumePosition local = link.interrupt(REPLACED_REASON);
        if (local.equals(ResumePosition.NONE)) {
            startLink(conn, handshake);
            return;
        }
        handshake.sendWelcome(local);
        if (!link.resume(conn, position)) {
            conn.channel().close();
        }
    }

    private void startLink(AuthenticatedConnection conn, PeerHandshake handshake) {
        long number = linkCounter.incrementAndGet();
        startLink(conn, number, () -> handshake.sendWelcome(new ResumePosition(number, 0)));
    }

    /**
     * Starts a link with the id that the accepting node assigned. Any older link is first closed and reported as down,
     * and then {@code beforeStart} runs.
     */
    private void startLink(AuthenticatedConnection conn, long id, Runnable beforeStart) {
        NodeName peer = conn.peer();
        NettyPeerLink link = new NettyPeerLink(
                conn,
                executorOf(conn.channel()),
                new NettyPeerLink.Identity(linkCounter.incrementAndGet(), id),
                services,
                settings,
                interner,
                closed -> links.remove(closed.peer(), closed));
        handshakeFailures.remove(peer.value());
        NettyPeerLink previous = links.put(peer, link);
        Runnable start = () -> {
            beforeStart.run();
            link.start();
        };
        if (previous == null) {
            start.run();
        } else {
            previous.whenClosed(() -> link.executor().run(start));
            previous.close("the peer opened a new link");
        }
        if (isClosed) {
            link.close("this node is stopping");
        }
    }

    void onTlsFailure(String peer, Throwable cause) {
        logHandshakeFailure(peer, "TLS handshake failed: " + Causes.describe(cause));
    }

    /** Logs a handshake that either side has refused, and notifies the listeners. */
    void onRefused(String peer, PeerRefusal reason) {
        logHandshakeFailure(peer, reason.text());
        services.listeners().forEach(listener -> listener.onConnectionRefused(peer, reason));
    }

    private void logHandshakeFailure(String peer, String reason) {
        if (handshakeFailures.size() > MAX_FAILING_PEERS) {
            handshakeFailures.clear();
        }
        handshakeFailures
                .computeIfAbsent(peer, key -> new ConditionLog(LOG))
                .report("cannot connect to node {}: {}", peer, reason);
    }
}

package io.leveret.node.cluster.replication.flow;

import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MirrorSession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the events that were sent to each mirror of one queue but are not stored yet. For in-sync mirrors, the
 * {@code AdmissionQueue} limits this backlog. Other mirrors must not slow publishers down, so their session is closed
 * when they exceed the limit set by {@link PeerBacklogTracker}. Owned by the queue's executor.
 */
public final class MirrorWindows {
    private static final class Window {
        final AtomicLong nodeBytes;
        final MirrorSession session;
        final InFlightBatches inFlight = new InFlightBatches();
        boolean isFull;
        boolean isReported;

        Window(AtomicLong nodeBytes, MirrorSession session) {
            this.nodeBytes = nodeBytes;
            this.session = session;
        }

        void release() {
            nodeBytes.addAndGet(-inFlight.bytes());
        }

        void acknowledge() {
            long storedBytes = inFlight.acknowledge(session.received(), session.durable());
            if (storedBytes > 0) {
                nodeBytes.addAndGet(-storedBytes);
            }
        }
    }

    private final PeerBacklogTracker peerBacklog;
    private final Map<Integer, Window> windows = new HashMap<>();

    public MirrorWindows(PeerBacklogTracker peerBacklog) {
        this.peerBacklog = peerBacklog;
    }

    /**
     * Adds a batch to the mirror's send window. Returns false if the window is full; nothing more is then sent in this
     * session. {@code isAdmitted} means that {@link AdmissionScheduler} has already reserved capacity for it.
     */
    public boolean tryAdd(MirrorSession session, InFlightBatches.Batch batch, boolean isAdmitted) {
        Window window = windows.computeIfAbsent(session.node(), node -> new Window(peerBacklog.counter(node), session));
        window.acknowledge();
        window.isFull |=
                !isAdmitted && window.inFlight.bytes() >= PeerBacklogTracker.mirrorAllowance(window.nodeBytes.get());
        if (!window.isFull) {
            window.inFlight.add(batch);
            peerBacklog.onSent(session.node(), batch.bytes(), window.nodeBytes.addAndGet(batch.bytes()));
        }
        return !window.isFull;
    }

    /** Returns the size of the events that the mirror has not stored yet. */
    public long unackedBytes(MirrorSession session) {
        Window window = windows.get(session.node());
        return window == null ? 0 : window.inFlight.bytes();
    }

    /** Returns whether the mirror's send window has overflowed, so that nothing more is sent in this session. */
    public boolean isFull(MirrorSession session) {
        Window window = windows.get(session.node());
        return window != null && window.session == session && window.isFull;
    }

    /** Applies the mirrors' acks, and returns the sessions whose send window overflowed since the last call. */
    public List<MirrorSession> pollFullSessions(LeaderCore core) {
        List<MirrorSession> fullSessions = List.of();
        for (Iterator<Window> iterator = windows.values().iterator(); iterator.hasNext(); ) {
            Window window = iterator.next();
            window.acknowledge();
            if (core.placement().replica(window.session.node()) == null) {
                // A removed mirror sends no more acks.
                window.release();
                iterator.remove();
            } else if (window.isFull && !window.isReported) {
                window.isReported = true;
                fullSessions = fullSessions.isEmpty() ? new ArrayList<>() : fullSessions;
                fullSessions.add(window.session);
            }
        }
        return fullSessions;
    }

    /**
     * Releases a mirror's send window when its link closes or it starts a new session. The window of a closed session
     * is kept until then, because its events may still be in flight on the link.
     */
    public void remove(int node) {
        Window window = windows.remove(node);
        if (window != null) {
            window.release();
        }
    }

    public void close() {
        windows.values().forEach(Window::release);
        windows.clear();
    }
}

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
 * Tracks the events that each mirror of one queue has been sent and has not stored. The {@code AdmissionQueue} bounds
 * them for a mirror that commits wait for. Any other mirror must not slow publishers down, so its session ends when it
 * exceeds its share of the {@link PeerBacklogTracker}. Owned by the queue's executor.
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
     * Reserves capacity for events before they are sent.
     *
     * @param isAdmitted whether the admission of the events has reserved capacity on this mirror's node
     * @return false if the mirror gets nothing more in this session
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

    /** The size of the events that the mirror has not stored. */
    public long unackedBytes(MirrorSession session) {
        Window window = windows.get(session.node());
        return window == null ? 0 : window.inFlight.bytes();
    }

    /** Whether the mirror gets nothing more in this session. */
    public boolean isFull(MirrorSession session) {
        Window window = windows.get(session.node());
        return window != null && window.session == session && window.isFull;
    }

    /** Takes the answers of the batch. @return the sessions that must end, each once */
    public List<MirrorSession> pollFullSessions(LeaderCore core) {
        List<MirrorSession> fullSessions = List.of();
        for (Iterator<Window> iterator = windows.values().iterator(); iterator.hasNext(); ) {
            Window window = iterator.next();
            window.acknowledge();
            if (core.placement().replica(window.session.node()) == null) {
                // A removed mirror acknowledges nothing more.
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
     * A new session begins, for which the mirror has asked after it had received everything; or the link has ended. An
     * ended session counts until then, because what it was sent still fills the link.
     */
    public void remove(int node) {
        Window window = windows.remove(node);
        if (window != null) {
            window.release();
        }
    }

    /** The leadership has ended. */
    public void close() {
        windows.values().forEach(Window::release);
        windows.clear();
    }
}

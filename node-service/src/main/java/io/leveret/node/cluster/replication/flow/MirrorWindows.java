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
        final AtomicLong all;
        final MirrorSession session;
        final InFlightBatches inFlight = new InFlightBatches();
        boolean isFull;
        boolean isEnded;

        Window(AtomicLong all, MirrorSession session) {
            this.all = all;
            this.session = session;
        }

        void clear() {
            all.addAndGet(-inFlight.bytes());
        }

        void acknowledge() {
            long stored = inFlight.acknowledge(session.received(), session.durable());
            if (stored > 0) {
                all.addAndGet(-stored);
            }
        }
    }

    private final PeerBacklogTracker byNode;
    private final Map<Integer, Window> windows = new HashMap<>();

    public MirrorWindows(PeerBacklogTracker byNode) {
        this.byNode = byNode;
    }

    /**
     * Reserves capacity for events before they are sent.
     *
     * @param isAdmitted whether the admission of the events has reserved capacity on this mirror's node
     * @return false if the mirror gets nothing more in this session
     */
    public boolean tryAdd(MirrorSession session, InFlightBatches.Batch batch, boolean isAdmitted) {
        Window window = windows.computeIfAbsent(session.node(), node -> new Window(byNode.of(node), session));
        window.acknowledge();
        window.isFull |= !isAdmitted && window.inFlight.bytes() >= PeerBacklogTracker.allowed(window.all.get());
        if (!window.isFull) {
            window.inFlight.add(batch);
            byNode.sent(session.node(), batch.bytes(), window.all.addAndGet(batch.bytes()));
        }
        return !window.isFull;
    }

    /** The size of the events that the mirror has not stored. */
    public long unansweredBytes(MirrorSession session) {
        Window window = windows.get(session.node());
        return window == null ? 0 : window.inFlight.bytes();
    }

    /** Whether the mirror gets nothing more in this session. */
    public boolean isFull(MirrorSession session) {
        Window window = windows.get(session.node());
        return window != null && window.session == session && window.isFull;
    }

    /** Takes the answers of the batch. @return the sessions that must end, each once */
    public List<MirrorSession> full(LeaderCore core) {
        List<MirrorSession> full = List.of();
        for (Iterator<Window> all = windows.values().iterator(); all.hasNext(); ) {
            Window each = all.next();
            each.acknowledge();
            if (core.placement().replica(each.session.node()) == null) {
                // A removed mirror acknowledges nothing more.
                each.clear();
                all.remove();
            } else if (each.isFull && !each.isEnded) {
                each.isEnded = true;
                full = full.isEmpty() ? new ArrayList<>() : full;
                full.add(each.session);
            }
        }
        return full;
    }

    /**
     * A new session begins, for which the mirror has asked after it had received everything; or the link has ended. An
     * ended session counts until then, because what it was sent still fills the link.
     */
    public void forget(int node) {
        Window window = windows.remove(node);
        if (window != null) {
            window.clear();
        }
    }

    /** The leadership has ended. */
    public void close() {
        windows.values().forEach(Window::clear);
        windows.clear();
    }
}

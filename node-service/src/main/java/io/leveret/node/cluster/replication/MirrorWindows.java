package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.MirrorSession;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Notes what each mirror of one queue leaves unanswered, and finds those that leave too much: see {@link
 * UnansweredBytes}. Such a mirror gets nothing more in its session. Owned by the queue's executor.
 */
final class MirrorWindows {
    /** A frame of events. */
    private record Sent(MessageId last, int bytes) {}

    private static final class Window {
        final AtomicLong all;
        final MirrorSession session;
        final ArrayDeque<Sent> unanswered = new ArrayDeque<>();
        long bytes;
        boolean isFull;
        boolean isEnded;

        Window(AtomicLong all, MirrorSession session) {
            this.all = all;
            this.session = session;
        }

        void clear() {
            all.addAndGet(-bytes);
            bytes = 0;
            unanswered.clear();
        }

        void answered(MessageId received) {
            long before = bytes;
            for (Sent first = unanswered.peek();
                    first != null && first.last().compareTo(received) <= 0;
                    first = unanswered.peek()) {
                bytes -= unanswered.remove().bytes();
            }
            if (bytes != before) {
                all.addAndGet(bytes - before);
            }
        }
    }

    private final UnansweredBytes byNode;
    private final Map<Integer, Window> windows = new HashMap<>();

    MirrorWindows(UnansweredBytes byNode) {
        this.byNode = byNode;
    }

    /** Events were sent. @param last the last of them */
    void sent(MirrorSession session, MessageId last, int bytes) {
        Window window = windows.computeIfAbsent(session.node(), node -> new Window(byNode.of(node), session));
        window.answered(session.received());
        window.unanswered.add(new Sent(last, bytes));
        window.bytes += bytes;
        long all = window.all.addAndGet(bytes);
        byNode.sent(session.node(), bytes, all);
        window.isFull |= window.bytes > UnansweredBytes.allowed(all);
    }

    /** The size of the events that the mirror has not answered. */
    long unansweredBytes(MirrorSession session) {
        Window window = windows.get(session.node());
        return window == null ? 0 : window.bytes;
    }

    /** Whether the mirror gets nothing more in this session. */
    boolean isFull(MirrorSession session) {
        Window window = windows.get(session.node());
        return window != null && window.session == session && window.isFull;
    }

    /** Takes the answers of the batch. @return the sessions that must end, each once */
    List<MirrorSession> full() {
        List<MirrorSession> full = List.of();
        for (Window each : windows.values()) {
            each.answered(each.session.received());
            if (each.isFull && !each.isEnded) {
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
    void forget(int node) {
        Window window = windows.remove(node);
        if (window != null) {
            window.clear();
        }
    }

    /** The leadership has ended. */
    void close() {
        windows.values().forEach(Window::clear);
        windows.clear();
    }
}

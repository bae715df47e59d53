package io.leveret.node.cluster.replication.flow;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes that this node's leaders have accepted but a replica's node has not stored yet. Each node, including
 * this one, has one flow-control window that all queues share. This bounds the links' send queues and the journal
 * buffers at both ends.
 *
 * <p>Waiting queues are served by byte-based fair queueing, so a small publish overtakes a wide fanout of large ones. A
 * full window delays only the queues that need that node. At most one request waits per queue. Deterministic.
 * Thread-safe.
 */
public final class AdmissionScheduler {
    private static final Comparator<Request> ORDER = Comparator.<Request>comparingLong(request -> request.finishTime)
            .thenComparingLong(request -> request.sequence);

    /** The flow control window for one node. */
    public static final class Window {
        private long usedBytes;
        private long storedBytes;

        /** Whether a request is waiting for this window. Later requests must not overtake it. */
        private boolean isContended;
    }

    /** A queue's request for flow-control capacity. Once granted, its bytes stay reserved until {@link #finish}. */
    public static final class Request {
        private final List<Window> windows;
        private final long bytes;
        private final long finishTime;
        private final long sequence;
        private final Consumer<Request> onGranted;

        private Request(List<Window> windows, long bytes, long finishTime, long sequence, Consumer<Request> onGranted) {
            this.windows = windows;
            this.bytes = bytes;
            this.finishTime = finishTime;
            this.sequence = sequence;
            this.onGranted = onGranted;
        }

        public long bytes() {
            return bytes;
        }
    }

    private final long windowBytes;
    private final Map<Integer, Window> windowsByNode = new HashMap<>();

    /** Waiting requests, grouped by their windows so that a dispatch only checks the head of each group. */
    private final Map<List<Window>, TreeSet<Request>> waiting = new HashMap<>();

    private int waitingCount;
    private long virtualTime;
    private long nextSequence;

    public AdmissionScheduler(long windowBytes) {
        this.windowBytes = windowBytes;
    }

    public synchronized Window window(int node) {
        return windowsByNode.computeIfAbsent(node, key -> new Window());
    }

    /**
     * Returns the bytes to charge for a message. The charge is capped below the window size, so that very large
     * messages can pass one at a time and still leave capacity for small ones.
     */
    public long cost(long messageBytes) {
        return Math.min(messageBytes, windowBytes * 3 / 4);
    }

    /**
     * Reserves the bytes in all windows if they fit and no request is waiting. A queue must leave as much free as it
     * already holds ({@code heldBytes}), so a queue with a stuck mirror uses only about half of a window.
     */
    public synchronized boolean tryAcquire(List<Window> windows, long bytes, long heldBytes) {
        for (int i = 0; i < windows.size(); i++) {
            Window window = windows.get(i);
            if (window.isContended || window.usedBytes + heldBytes + bytes > windowBytes) {
                return false;
            }
        }
        acquire(windows, bytes);
        return true;
    }

    /** Reserves the bytes even if they exceed the windows. Meant for a caller whose request has been granted. */
    public synchronized void acquire(List<Window> windows, long bytes) {
        for (int i = 0; i < windows.size(); i++) {
            windows.get(i).usedBytes += bytes;
        }
    }

    /** Called when the window's node has stored these bytes. */
    public synchronized void onStored(Window window, long bytes) {
        window.storedBytes += bytes;
        release(window, bytes);
    }

    /** Returns the total bytes that the node has stored, or -1 if no request is waiting for its window. */
    public synchronized long storedBytesIfContended(Window window) {
        return window.isContended ? window.storedBytes : -1;
    }

    public synchronized void release(Window window, long bytes) {
        window.usedBytes -= bytes;
        if (window.isContended) {
            dispatch();
        }
    }

    /**
     * Queues a request for {@code bytes}, which must not exceed the maximum {@link #cost}. {@code onGranted} may run on
     * any thread with the scheduler's lock held, so it must only hand off the request.
     */
    public synchronized Request submit(List<Window> windows, long bytes, Consumer<Request> onGranted) {
        Request request = new Request(windows, bytes, virtualTime + bytes, nextSequence++, onGranted);
        waiting.computeIfAbsent(windows, key -> new TreeSet<>(ORDER)).add(request);
        waitingCount++;
        dispatch();
        return request;
    }

    /** Cancels a waiting request. Returns false if it was already granted, and must therefore be finished. */
    public synchronized boolean cancel(Request request) {
        boolean wasWaiting = remove(request);
        dispatch();
        return wasWaiting;
    }

    /** Releases the bytes of a granted request. */
    public synchronized void finish(Request request) {
        acquire(request.windows, -request.bytes);
        dispatch();
    }

    private boolean remove(Request request) {
        TreeSet<Request> group = waiting.get(request.windows);
        if (group == null || !group.remove(request)) {
            return false;
        }
        waitingCount--;
        if (group.isEmpty()) {
            waiting.remove(request.windows);
        }
        return true;
    }

    private void dispatch() {
        for (Request next = nextGrantable(); next != null; next = nextGrantable()) {
            // Fair queueing: advance the virtual clock as if all waiting queues had been served at the same rate.
            virtualTime += Math.max(1, next.bytes / waitingCount);
            remove(next);
            acquire(next.windows, next.bytes);
            next.onGranted.accept(next);
        }
    }

    /** Returns the first request that fits, or null. Marks the windows that block earlier requests as contended. */
    private @Nullable Request nextGrantable() {
        windowsByNode.values().forEach(window -> window.isContended = false);
        List<Request> heads = new ArrayList<>(waiting.size());
        waiting.values().forEach(group -> heads.add(group.first()));
        heads.sort(ORDER);
        for (Request head : heads) {
            boolean fits = true;
            for (Window window : head.windows) {
                window.isContended |= window.usedBytes + head.bytes > windowBytes;
                fits &= !window.isContended;
            }
            if (fits) {
                return head;
            }
        }
        return null;
    }
}

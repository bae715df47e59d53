package io.leveret.node.clients;

import com.sun.management.UnixOperatingSystemMXBean;
import io.leveret.model.server.ConditionLog;
import io.netty.channel.Channel;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits client sockets, to keep file descriptors free for the journal, the metadata and other nodes. Without a free
 * descriptor an fsync fails and the node stops. A socket counts as soon as it is accepted, even if the client never
 * logs in. At the limit the listeners stop accepting, and new clients wait in the operating system's backlog. Clients
 * that do not log in promptly are disconnected, so the listeners soon resume. Thread-safe.
 */
public final class AcceptLimit {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptLimit.class);
    /** File descriptors reserved for the journal, metadata, inter-node links, the control port and libraries. */
    private static final long MAX_RESERVED_DESCRIPTORS = 1_024;

    private final long maxSockets;
    private final List<Channel> listeners = new ArrayList<>();
    private final ConditionLog limitReached = new ConditionLog(LOG);
    private long socketCount;

    AcceptLimit(long maxSockets) {
        this.maxSockets = maxSockets;
    }

    /** Creates the limit for this process. Reserves 1,024 of its file descriptors, but at most half of them. */
    static AcceptLimit ofProcess() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? new AcceptLimit(maxSockets(system.getMaxFileDescriptorCount()))
                : new AcceptLimit(Long.MAX_VALUE);
    }

    /** Returns the maximum number of client sockets for the given file descriptor limit. */
    public static long maxSockets(long maxFiles) {
        return Math.max(1, maxFiles - Math.min(MAX_RESERVED_DESCRIPTORS, maxFiles / 2));
    }

    public long limit() {
        return maxSockets;
    }

    /** Returns the number of client sockets, including those that have not logged in. */
    public synchronized long count() {
        return socketCount;
    }

    synchronized void add(Channel listener) {
        listeners.add(listener);
        listener.config().setAutoRead(socketCount < maxSockets);
    }

    synchronized void remove(Channel listener) {
        listeners.remove(listener);
    }

    /** Called when a listener has accepted a socket. */
    void onAccepted(Channel socket) {
        adjustCount(1);
        socket.closeFuture().addListener(closed -> adjustCount(-1));
    }

    private synchronized void adjustCount(int delta) {
        boolean wasFull = socketCount >= maxSockets;
        socketCount += delta;
        boolean isFull = socketCount >= maxSockets;
        if (isFull != wasFull) {
            listeners.forEach(channel -> channel.config().setAutoRead(!isFull));
            if (isFull) {
                limitReached.report(
                        "file descriptor limit reached with {} client connections: new"
                                + " connections must wait. Raise the limit (ulimit -n)",
                        socketCount);
            } else {
                limitReached.resolve("new client connections are accepted again");
            }
        }
    }
}

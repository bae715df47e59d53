package io.leveret.node.clients;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.channel.Channel;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps file descriptors free for the journal, the metadata and the other nodes. Without one an fsync fails, and the
 * node stops. Every client's socket counts from the moment in which it is accepted, also if the client never logs in.
 * At the limit the listeners accept nothing more, and new clients wait in the queue of the operating system. A client
 * that does not log in in time is disconnected, so the listeners soon go on. Any thread.
 */
public final class AcceptLimit {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptLimit.class);
    /** For the files of the journal and of the metadata, the links, the control port, and libraries. */
    private static final long MAX_RESERVED_DESCRIPTORS = 1_024;

    private final long maxSockets;
    private final List<Channel> listeners = new ArrayList<>();
    private long socketCount;

    /** @param maxSockets number of clients' sockets at which the listeners stop to accept */
    AcceptLimit(long maxSockets) {
        this.maxSockets = maxSockets;
    }

    /** The limit for this process: all its file descriptors without a reserve of 1,024, or of half of them. */
    static AcceptLimit ofProcess() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? new AcceptLimit(maxSockets(system.getMaxFileDescriptorCount()))
                : new AcceptLimit(Long.MAX_VALUE);
    }

    /** How many clients may be connected when the process may open this many files. */
    public static long maxSockets(long maxFiles) {
        return Math.max(1, maxFiles - Math.min(MAX_RESERVED_DESCRIPTORS, maxFiles / 2));
    }

    synchronized void add(Channel listener) {
        listeners.add(listener);
        listener.config().setAutoRead(socketCount < maxSockets);
    }

    synchronized void remove(Channel listener) {
        listeners.remove(listener);
    }

    /** A listener has accepted this socket. */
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
                LOG.warn(
                        "file descriptor limit reached with {} client connections: new"
                                + " connections must wait. Raise the limit (ulimit -n)",
                        socketCount);
            }
        }
    }
}

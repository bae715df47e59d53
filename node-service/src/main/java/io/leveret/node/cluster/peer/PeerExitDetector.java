package io.leveret.node.cluster.peer;

import java.util.concurrent.TimeUnit;

/**
 * Finds out whether the process at the other end of a broken link has ended. Its machine refuses connections to its port
 * then. This takes a moment, while the end of a silent process shows only after net_ticktime. A machine that does not
 * answer at all proves nothing. It works on the executor of each link.
 */
final class PeerExitDetector implements PeerListener {
    /** When a process ends, its connections may break a moment before its port closes. */
    private static final int ATTEMPTS = 5;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final PeerClient client;
    private final PeerServices services;

    PeerExitDetector(PeerClient client, PeerServices services) {
        this.client = client;
        this.services = services;
    }

    @Override
    public void interrupted(PeerLink link) {
        // Later, so that all listeners hear of the interruption before they hear of the end.
        link.executor().execute(() -> knock(link, ATTEMPTS));
    }

    private void knock(PeerLink link, int attempts) {
        client.knock(link.peer(), result -> link.executor().execute(() -> judge(link, result, attempts)));
    }

    private void judge(PeerLink link, PeerClient.ConnectProbeResult result, int attempts) {
        if (!link.isOpen() || link.isConnected()) {
            return;
        }
        if (result == PeerClient.ConnectProbeResult.REFUSED) {
            services.listeners().forEach(each -> each.processEnded(link));
            link.close("the peer's process has exited");
        } else if (result == PeerClient.ConnectProbeResult.ANSWERED && attempts > 1) {
            link.executor().schedule(() -> knock(link, attempts - 1), PAUSE_NANOS);
        }
    }
}

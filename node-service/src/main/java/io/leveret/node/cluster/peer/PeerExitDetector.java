package io.leveret.node.cluster.peer;

import java.util.concurrent.TimeUnit;

/**
 * Finds out whether the process at the other end of a broken link has ended. Its machine refuses connections to its port
 * then. This takes a moment, while the end of a silent process shows only after net_ticktime. A machine that does not
 * answer at all proves nothing. It works on the executor of each link.
 */
final class PeerExitDetector implements PeerListener {
    /** When a process ends, its connections may break a moment before its port closes. */
    private static final int MAX_ATTEMPTS = 5;

    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final PeerClient client;
    private final PeerServices services;

    PeerExitDetector(PeerClient client, PeerServices services) {
        this.client = client;
        this.services = services;
    }

    @Override
    public void onLinkInterrupted(PeerLink link) {
        // Later, so that all listeners hear of the interruption before they hear of the end.
        link.executor().execute(() -> probePort(link, MAX_ATTEMPTS));
    }

    private void probePort(PeerLink link, int remainingAttempts) {
        client.probePort(
                link.peer(), result -> link.executor().execute(() -> onProbeResult(link, result, remainingAttempts)));
    }

    private void onProbeResult(PeerLink link, PeerClient.ConnectProbeResult result, int remainingAttempts) {
        if (!link.isOpen() || link.isConnected()) {
            return;
        }
        if (result == PeerClient.ConnectProbeResult.REFUSED) {
            services.listeners().forEach(listener -> listener.onPeerExited(link));
            link.close("the peer's process has exited");
        } else if (result == PeerClient.ConnectProbeResult.CONNECTED && remainingAttempts > 1) {
            link.executor().schedule(() -> probePort(link, remainingAttempts - 1), RETRY_DELAY_NANOS);
        }
    }
}

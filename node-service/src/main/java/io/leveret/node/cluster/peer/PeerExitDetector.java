package io.leveret.node.cluster.peer;

import java.util.concurrent.TimeUnit;

/**
 * Detects whether the process at the other end of a broken link has exited, in which case its host refuses connections
 * to its port. This is much faster than waiting for net_ticktime. A host that does not respond at all is inconclusive.
 * A firewall that rejects connections causes a needless failover but no loss, because epochs fence the old leader. Runs
 * on each link's executor.
 */
final class PeerExitDetector implements PeerListener {
    /** When a process exits, its connections may break shortly before its port closes, so the probe is retried. */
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
        // Deferred, so that all listeners are notified of the interruption before the exit.
        link.executor().execute(() -> probePort(link, MAX_ATTEMPTS));
    }

    private void probePort(PeerLink link, int attemptsLeft) {
        client.probePort(
                link.peer(), status -> link.executor().execute(() -> onProbeResult(link, status, attemptsLeft)));
    }

    private void onProbeResult(PeerLink link, PeerClient.PortStatus status, int attemptsLeft) {
        if (!link.isOpen() || link.isConnected()) {
            return;
        }
        if (status == PeerClient.PortStatus.REFUSED) {
            services.listeners().forEach(listener -> listener.onPeerExited(link));
            link.close("the peer's process has exited");
        } else if (status == PeerClient.PortStatus.CONNECTED && attemptsLeft > 1) {
            link.executor().schedule(() -> probePort(link, attemptsLeft - 1), RETRY_DELAY_NANOS);
        }
    }
}

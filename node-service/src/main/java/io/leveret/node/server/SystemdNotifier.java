package io.leveret.node.server;

import io.leveret.node.runtime.Interruption;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies systemd that the node accepts clients, which completes the start of a {@code Type=notify} unit. Java has no
 * Unix datagram sockets, so this runs {@code systemd-notify}, which requires {@code NotifyAccess=all}.
 */
public final class SystemdNotifier {
    /** The environment variable that systemd sets when it expects a notification. */
    public static final String SOCKET_VARIABLE = "NOTIFY_SOCKET";

    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final String FAILURE_MESSAGE = "systemd was not notified that this node is ready: systemd-notify {}";
    private static final int TIMEOUT_SECONDS = 10;

    private SystemdNotifier() {}

    public static void notifyReady() {
        try {
            Process process =
                    new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                LOG.warn(FAILURE_MESSAGE, "timed out");
            } else if (process.exitValue() != 0) {
                LOG.warn(FAILURE_MESSAGE, "exited with status " + process.exitValue());
            }
        } catch (IOException e) {
            LOG.warn(FAILURE_MESSAGE, "failed to start: " + e.getMessage());
        } catch (InterruptedException e) {
            Interruption.restore();
        }
    }
}

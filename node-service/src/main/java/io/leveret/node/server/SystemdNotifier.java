package io.leveret.node.server;

import io.leveret.node.runtime.Interruption;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd that the node accepts clients, which ends the start of a unit with {@code Type=notify}. Java has no datagram
 * sockets of Unix, so the program {@code systemd-notify} sends the notice. The unit needs {@code NotifyAccess=all} for that.
 */
public final class SystemdNotifier {
    /** The variable that systemd sets when it waits for a notice. */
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

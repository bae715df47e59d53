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
    public static final String SOCKET = "NOTIFY_SOCKET";

    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final String FAILED = "systemd was not notified that this node is ready: systemd-notify {}";
    private static final int WAIT_SECONDS = 10;

    private SystemdNotifier() {}

    public static void ready() {
        try {
            Process notice =
                    new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
            if (!notice.waitFor(WAIT_SECONDS, TimeUnit.SECONDS)) {
                notice.destroyForcibly();
                LOG.warn(FAILED, "timed out");
            } else if (notice.exitValue() != 0) {
                LOG.warn(FAILED, "exited with status " + notice.exitValue());
            }
        } catch (IOException e) {
            LOG.warn(FAILED, "failed to start: " + e.getMessage());
        } catch (InterruptedException e) {
            Interruption.keep();
        }
    }
}

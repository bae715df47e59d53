package io.leveret.node.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the error and halts the process immediately, without running shutdown hooks, because the node must stop
 * responding. Logging has a short timeout, since the log may be on a stalled disk.
 */
public final class FatalFaultHandler implements FaultHandler {
    /** The exit status of a node that halted itself: EX_SOFTWARE of sysexits. */
    public static final int EXIT_STATUS = 70;

    private static final long LOG_TIMEOUT_MILLIS = 500;
    private static final Logger LOG = LoggerFactory.getLogger(FatalFaultHandler.class);

    @Override
    public void onFatalError(String description, Throwable cause) {
        try {
            Thread logThread = NamedThreadFactory.newDaemonThread(
                    "leveret-fatal", () -> LOG.error("fatal error, this node stops: {}", description, cause));
            logThread.start();
            logThread.join(LOG_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            Runtime.getRuntime().halt(EXIT_STATUS);
        }
    }
}

package io.leveret.node.control.ports;

import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.Worker;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodically runs the {@link PortCheck} on its own thread and logs changes, unless the broker is stopped. */
public final class PortMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PortMonitor.class);
    private static final long HEALTHY_INTERVAL_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long UNHEALTHY_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    private final PortCheck portCheck;
    private final PortStatusDebouncer debouncer = new PortStatusDebouncer(LOG);
    private final Worker worker;
    private boolean hasStarted;
    private boolean isHealthy;

    public PortMonitor(PortCheck portCheck, FaultHandler faultHandler) {
        this.portCheck = portCheck;
        this.worker = Worker.start("ports", this::poll, faultHandler);
    }

    private long poll() {
        isHealthy = false;
        // Skip the first run, which would compete with process startup.
        if (hasStarted && !portCheck.isBrokerStopped()) {
            Throwable failure = FaultIsolation.runCatching(this::checkPorts);
            if (failure != null) {
                LOG.debug("cannot check the ports of the other nodes", failure);
            }
        }
        hasStarted = true;
        return isHealthy ? HEALTHY_INTERVAL_NANOS : UNHEALTHY_INTERVAL_NANOS;
    }

    private void checkPorts() {
        List<PeerPortChecker> peers = portCheck.peers();
        debouncer.onCheckResult(
                peers.stream().map(checker -> checker.peer().name().value()).toList(),
                portCheck.checkFromThisNode(peers));
        isHealthy = debouncer.isHealthy();
    }

    @Override
    public void close() {
        worker.close();
    }
}

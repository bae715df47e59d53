package io.leveret.node.control.ports;

import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.Worker;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats the {@link PortCheck} for the log, unless the broker is stopped. Has its own thread. */
public final class PortMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PortMonitor.class);
    private static final long WHILE_WELL_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long OTHERWISE_NANOS = Duration.ofSeconds(5).toNanos();

    private final PortCheck check;
    private final PortStatusDebouncer changes = new PortStatusDebouncer(LOG::warn, LOG::info);
    private final Worker worker;
    private boolean isBegun;
    private boolean isWell;

    public PortMonitor(PortCheck check, FaultHandler faults) {
        this.check = check;
        this.worker = Worker.start("ports", this::step, faults);
    }

    private long step() {
        isWell = false;
        // The first step would compete with the start of the process.
        if (isBegun && !check.isBrokerStopped()) {
            Throwable fault = FaultIsolation.faultOf(this::look);
            if (fault != null) {
                LOG.debug("cannot check the ports of the other nodes", fault);
            }
        }
        isBegun = true;
        return isWell ? WHILE_WELL_NANOS : OTHERWISE_NANOS;
    }

    private void look() {
        List<PeerPortChecker> peers = check.peers();
        changes.seen(peers.stream().map(each -> each.peer().name().value()).toList(), check.ofThisNode(peers));
        isWell = changes.isAllWell();
    }

    @Override
    public void close() {
        worker.close();
    }
}

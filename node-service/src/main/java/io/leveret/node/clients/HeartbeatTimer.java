package io.leveret.node.clients;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.Supplier;

/**
 * Sends heartbeats and detects silent clients, by calling {@link Heartbeats} twice per interval. Used on the
 * connection's event loop.
 */
public final class HeartbeatTimer {
    private final SerialExecutor executor;
    private final Runnable sendHeartbeat;
    private final Supplier<Traffic> traffic;
    private final Runnable onTimeout;
    private final Heartbeats heartbeats = new Heartbeats();
    private Cancellable nextTick = () -> {};

    /** The traffic so far, and whether the socket is being read. */
    public record Traffic(long sentFrames, long receivedBytes, boolean isReading) {}

    /** @param onTimeout runs when the client has been silent for too long, after the timer has stopped */
    public HeartbeatTimer(
            SerialExecutor executor, Runnable sendHeartbeat, Supplier<Traffic> traffic, Runnable onTimeout) {
        this.executor = executor;
        this.sendHeartbeat = sendHeartbeat;
        this.traffic = traffic;
        this.onTimeout = onTimeout;
    }

    public void start(long halfIntervalNanos) {
        nextTick = executor.schedule(() -> tick(halfIntervalNanos), halfIntervalNanos);
    }

    private void tick(long halfIntervalNanos) {
        Traffic current = traffic.get();
        switch (heartbeats.tick(current.sentFrames(), current.receivedBytes(), current.isReading())) {
            case SEND -> sendHeartbeat.run();
            case GIVE_UP -> {
                onTimeout.run();
                return;
            }
            default -> {
                // nothing to send
            }
        }
        start(halfIntervalNanos);
    }

    public void stop() {
        nextTick.cancel();
    }
}

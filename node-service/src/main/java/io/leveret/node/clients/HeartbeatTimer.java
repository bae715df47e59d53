package io.leveret.node.clients;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.Supplier;

/**
 * Sends heartbeats and finds silent clients, as {@link Heartbeats} decides twice per interval. Used on the connection's
 * event loop.
 */
public final class HeartbeatTimer {
    private final SerialExecutor executor;
    private final Runnable send;
    private final Supplier<Traffic> traffic;
    private final Runnable giveUp;
    private final Heartbeats heartbeats = new Heartbeats();
    private Cancellable next = () -> {};

    /** The traffic so far, and whether the socket is being read. */
    public record Traffic(long sentFrames, long receivedBytes, boolean isReading) {}

    /** @param giveUp runs when the client has been silent for too long, after the timer has stopped */
    public HeartbeatTimer(SerialExecutor executor, Runnable send, Supplier<Traffic> traffic, Runnable giveUp) {
        this.executor = executor;
        this.send = send;
        this.traffic = traffic;
        this.giveUp = giveUp;
    }

    public void start(long halfNanos) {
        next = executor.schedule(() -> tick(halfNanos), halfNanos);
    }

    private void tick(long halfNanos) {
        Traffic now = traffic.get();
        switch (heartbeats.tick(now.sentFrames(), now.receivedBytes(), now.isReading())) {
            case SEND -> send.run();
            case GIVE_UP -> {
                giveUp.run();
                return;
            }
            default -> {
                // nothing to send
            }
        }
        start(halfNanos);
    }

    public void stop() {
        next.cancel();
    }
}

package io.leveret.node.clients;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Monitors a client that does not read what it is sent.
 *
 * <ul>
 * <li>When the unread backlog is large, the node stops reading from the client. This bounds the responses, confirms and
 *     returned messages that can pile up. Deliveries stop earlier ({@link SendBuffer#isWritable}).
 * <li>A client that reads nothing for {@link #MAX_STALL_SECONDS} is disconnected, as in RabbitMQ. Its unacknowledged
 *     messages are requeued.
 * </ul>
 *
 * <p>Owned by the connection's event loop.
 */
public final class SlowClientMonitor {
    /** Unsent bytes at which the node stops reading from the client. Allows for deliveries already in flight. */
    public static final long MAX_UNREAD_BYTES = 16L << 20;

    static final int MAX_STALL_SECONDS = 30;

    private final OutputCounters output;
    private final SerialExecutor executor;
    private final ReadingGate gate;
    private final Runnable onTimeout;
    private boolean isBacklogged;
    private boolean isTimerRunning;
    private long acceptedAtStart;
    private Cancellable timer = () -> {};

    interface OutputCounters {
        /** Returns the total bytes that the socket has accepted. Approximate while writes are pending. */
        long acceptedBytes();

        /** Bytes, flushed or still buffered, that the socket has not accepted yet. */
        long pendingBytes();
    }

    SlowClientMonitor(OutputCounters output, SerialExecutor executor, ReadingGate gate, Runnable onTimeout) {
        this.output = output;
        this.executor = executor;
        this.gate = gate;
        this.onTimeout = onTimeout;
    }

    /** Pauses or resumes reading based on the unread backlog. Called whenever the backlog changes. */
    void checkBacklog() {
        long pending = output.pendingBytes();
        if (!isBacklogged && pending > MAX_UNREAD_BYTES) {
            isBacklogged = true;
            gate.setSlowReader(true);
        } else if (isBacklogged && pending < MAX_UNREAD_BYTES / 2) {
            isBacklogged = false;
            gate.setSlowReader(false);
        }
    }

    /** Called after a flush, when the socket has accepted as much as it currently can. */
    void onFlushed() {
        checkBacklog();
        if (!isTimerRunning && output.pendingBytes() > 0) {
            startTimer();
        }
    }

    boolean isBacklogged() {
        return isBacklogged;
    }

    private void startTimer() {
        isTimerRunning = true;
        acceptedAtStart = output.acceptedBytes();
        timer = executor.schedule(this::checkProgress, TimeUnit.SECONDS.toNanos(MAX_STALL_SECONDS));
    }

    private void checkProgress() {
        isTimerRunning = false;
        if (output.pendingBytes() == 0) {
            return;
        }
        if (output.acceptedBytes() <= acceptedAtStart) {
            onTimeout.run();
        } else {
            startTimer();
        }
    }

    void stop() {
        timer.cancel();
    }
}

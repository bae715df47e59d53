package io.leveret.node.clients;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Watches a client that does not read what it is sent.
 *
 * <ul>
 *   <li>When much is unread, the node stops to read from the client. This bounds the answers to its requests, the
 *       confirms and the returned messages. Deliveries stop earlier ({@link SendBuffer#isWritable}).
 *   <li>A client that takes nothing for {@link #MAX_STALL_SECONDS} is disconnected, as in RabbitMQ. Its queues get back
 *       what it has not acknowledged.
 * </ul>
 *
 * <p>Used on the connection's event loop.
 */
public final class SlowClientMonitor {
    /** More than the deliveries that are on their way when a queue on another node learns that it has to pause. */
    public static final long MAX_UNREAD_BYTES = 16L << 20;

    static final int MAX_STALL_SECONDS = 30;

    private final OutputCounters output;
    private final SerialExecutor executor;
    private final ReadingGate readingGate;
    private final Runnable onTimeout;
    private boolean isBacklogged;
    private boolean isTimerRunning;
    private long acceptedBytesAtTimerStart;
    private Cancellable timer = () -> {};

    /** The output of the connection. */
    interface OutputCounters {
        /** Bytes that the socket has accepted. The number of bytes that wait may change it by a few. */
        long acceptedBytes();

        /** Bytes, sent or waiting to be sent, that the socket has not accepted. */
        long pendingBytes();
    }

    SlowClientMonitor(OutputCounters output, SerialExecutor executor, ReadingGate readingGate, Runnable onTimeout) {
        this.output = output;
        this.executor = executor;
        this.readingGate = readingGate;
        this.onTimeout = onTimeout;
    }

    /** Compares the unread bytes with the bounds. Called after each change of them. */
    void checkBacklog() {
        long pending = output.pendingBytes();
        if (!isBacklogged && pending > MAX_UNREAD_BYTES) {
            isBacklogged = true;
            readingGate.setSlowReader(true);
        } else if (isBacklogged && pending < MAX_UNREAD_BYTES / 2) {
            isBacklogged = false;
            readingGate.setSlowReader(false);
        }
    }

    /** The socket has got as much as it accepts now. */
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
        acceptedBytesAtTimerStart = output.acceptedBytes();
        timer = executor.schedule(this::checkProgress, TimeUnit.SECONDS.toNanos(MAX_STALL_SECONDS));
    }

    private void checkProgress() {
        isTimerRunning = false;
        if (output.pendingBytes() == 0) {
            return;
        }
        if (output.acceptedBytes() <= acceptedBytesAtTimerStart) {
            onTimeout.run();
        } else {
            startTimer();
        }
    }

    void stop() {
        timer.cancel();
    }
}

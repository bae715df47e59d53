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
 *   <li>A client that takes nothing for {@link #SILENT_SECONDS_MAX} is disconnected, as in RabbitMQ. Its queues get back
 *       what it has not acknowledged.
 * </ul>
 *
 * <p>Used on the connection's event loop.
 */
public final class SlowClientMonitor {
    /** More than the deliveries that are on their way when a queue on another node learns that it has to pause. */
    public static final long UNREAD_BYTES_MAX = 16L << 20;

    static final int SILENT_SECONDS_MAX = 30;

    private final OutputCounters sending;
    private final SerialExecutor executor;
    private final ReadingGate reading;
    private final Runnable giveUp;
    private boolean isMuch;
    private boolean isWaiting;
    private long takenBefore;
    private Cancellable timer = () -> {};

    /** The output of the connection. */
    interface OutputCounters {
        /** Bytes that the socket has accepted. The number of bytes that wait may change it by a few. */
        long takenBytes();

        /** Bytes, sent or waiting to be sent, that the socket has not accepted. */
        long pendingBytes();
    }

    SlowClientMonitor(OutputCounters sending, SerialExecutor executor, ReadingGate reading, Runnable giveUp) {
        this.sending = sending;
        this.executor = executor;
        this.reading = reading;
        this.giveUp = giveUp;
    }

    /** Compares the unread bytes with the bounds. Called after each change of them. */
    void look() {
        long pending = sending.pendingBytes();
        if (!isMuch && pending > UNREAD_BYTES_MAX) {
            isMuch = true;
            reading.unread(true);
        } else if (isMuch && pending < UNREAD_BYTES_MAX / 2) {
            isMuch = false;
            reading.unread(false);
        }
    }

    /** The socket has got as much as it accepts now. */
    void flushed() {
        look();
        if (!isWaiting && sending.pendingBytes() > 0) {
            await();
        }
    }

    boolean isMuch() {
        return isMuch;
    }

    private void await() {
        isWaiting = true;
        takenBefore = sending.takenBytes();
        timer = executor.schedule(this::judge, TimeUnit.SECONDS.toNanos(SILENT_SECONDS_MAX));
    }

    private void judge() {
        isWaiting = false;
        if (sending.pendingBytes() == 0) {
            return;
        }
        if (sending.takenBytes() <= takenBefore) {
            giveUp.run();
        } else {
            await();
        }
    }

    void stop() {
        timer.cancel();
    }
}

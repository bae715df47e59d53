package io.leveret.node.control.resource.broker;

import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles a large message body that a backup restore sends in parts. An out-of-order part is ignored; the sender
 * then sees that the message was not restored, and resends it. Holds at most one body at a time, and discards it after
 * an idle timeout. Thread-safe.
 */
final class BodyAssembler {
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** Identifies a message by queue incarnation, restore id and sequence number. */
    record MessageKey(long incarnation, long restore, long number) {}

    private @Nullable MessageKey currentKey;
    private ByteBuffer body = ByteBuffer.allocate(0);
    private MessagePool.@Nullable Share reservation;
    private long partCount;

    /** Adds a part. Returns the complete body after the last part, and null otherwise. */
    synchronized byte @Nullable [] add(
            MessageKey key, BackupMessage.Part part, byte[] bytes, MessagePool memory, SerialExecutor executor) {
        validatePart(part, bytes.length);
        if (part.offset() == 0) {
            releaseIfIdle(partCount);
            MessagePool.Share share = memory.share(MessagePool.Use.JOBS);
            if (!share.tryAcquire(part.size())) {
                share.close();
                throw ControlApiException.unavailable(
                        "moves and replication links hold the memory for a large message");
            }
            reservation = share;
            body = ByteBuffer.allocate(part.size());
            currentKey = key;
        }
        if (!key.equals(currentKey) || part.size() != body.capacity() || part.offset() > body.position()) {
            return null;
        }
        long partNumber = ++partCount;
        byte[] completeBody = body.position(part.offset()).put(bytes).hasRemaining() ? null : body.array();
        if (completeBody == null) {
            executor.execute(() -> executor.schedule(() -> releaseIfIdle(partNumber), IDLE_TIMEOUT_NANOS));
        } else {
            releaseIfIdle(partNumber);
        }
        return completeBody;
    }

    private static void validatePart(BackupMessage.Part part, int bytes) {
        if (part.offset() < 0 || (long) part.offset() + bytes > part.size()) {
            throw ControlApiException.badRequest("a part of a message lies outside its body");
        }
        long maxBytes = HeapBudget.RESTORED_BODY.bytes();
        if (part.size() > maxBytes) {
            throw ControlApiException.badRequest(
                    "it has a message of " + part.size() + " bytes, but its leader accepts at most " + maxBytes
                            + ": a quarter of the heap, and 128 MiB at most. Raise -Xmx in LEVERET_JAVA_OPTS");
        }
    }

    /** Releases the body buffer and its memory quota, unless another part has arrived since part {@code lastPart}. */
    private synchronized void releaseIfIdle(long lastPart) {
        if (partCount == lastPart) {
            currentKey = null;
            body = ByteBuffer.allocate(0);
            if (reservation != null) {
                reservation.close();
            }
        }
    }
}

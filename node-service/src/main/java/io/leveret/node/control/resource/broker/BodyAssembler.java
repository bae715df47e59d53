package io.leveret.node.control.resource.broker;

import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Joins the parts in which a restore sends a large body. A part that does not continue the body is ignored: the sender sees
 * that its message was not restored, and begins it again. Any thread. Bound: one body, until its sender is silent for a
 * while.
 */
final class BodyAssembler {
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The message with this number in a restore into a queue. */
    record MessageKey(long incarnation, long restore, long number) {}

    private @Nullable MessageKey owner;
    private ByteBuffer body = ByteBuffer.allocate(0);
    private MessagePool.@Nullable Share memory;
    private long parts;

    /** @return the whole body after its last part, else null */
    synchronized byte @Nullable [] add(MessageKey of, BackupMessage.Part part, byte[] bytes, ControlContext scope) {
        check(part, bytes.length);
        if (part.offset() == 0) {
            forget(parts);
            MessagePool.Share share = scope.memory().share(MessagePool.Use.JOBS);
            if (!share.tryTake(part.size())) {
                share.close();
                throw ControlApiException.unavailable(
                        "moves and replication links hold the memory for a large message");
            }
            memory = share;
            body = ByteBuffer.allocate(part.size());
            owner = of;
        }
        if (!of.equals(owner) || part.size() != body.capacity() || part.offset() > body.position()) {
            return null;
        }
        long added = ++parts;
        byte[] whole = body.position(part.offset()).put(bytes).hasRemaining() ? null : body.array();
        if (whole == null) {
            SerialExecutor timers = scope.executor();
            timers.execute(() -> timers.schedule(() -> forget(added), KEPT_NANOS));
        } else {
            forget(added);
        }
        return whole;
    }

    private static void check(BackupMessage.Part part, int bytes) {
        if (part.offset() < 0 || (long) part.offset() + bytes > part.size()) {
            throw ControlApiException.badRequest("a part of a message lies outside its body");
        }
        long most = HeapBudget.RESTORED_BODY.bytes();
        if (part.size() > most) {
            throw ControlApiException.badRequest(
                    "it has a message of " + part.size() + " bytes, but its leader accepts at most " + most
                            + ": a quarter of the heap, and 128 MiB at most. Raise -Xmx in LEVERET_JAVA_OPTS");
        }
    }

    /** Frees the memory, unless a part has come after this one. */
    private synchronized void forget(long lastPart) {
        if (parts == lastPart) {
            owner = null;
            body = ByteBuffer.allocate(0);
            if (memory != null) {
                memory.close();
            }
        }
    }
}

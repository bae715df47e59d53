package io.leveret.node.mqtt;

import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.mqtt.SessionState;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session's {@link Receipt}s by packet id, in blocks of 256 ids with one entry of the session's state each. See
 * docs/internals/formats.md, "MQTT". Owned by the connection's executor. Holds only the encoded blocks: at most 11 bytes
 * per id, and 4 for each of {@link #MAX_OWED} destinations.
 */
final class ReceiptStore {
    /** Maximum number of owed destinations in all receipts. */
    static final int MAX_OWED = 8192;

    private static final String PREFIX = "i";
    private static final byte VERSION = 1;
    private static final byte[] EMPTY_BLOCK = {VERSION};
    private static final int COUNT_OFFSET = 1 + 2 * Integer.BYTES;
    private static final int HEAD_BYTES = COUNT_OFFSET + Character.BYTES;

    private final SessionState state;
    private final Map<String, byte[]> blocks;
    private final ArrayDeque<Write> writes = new ArrayDeque<>(1);
    private int owedCount;

    /**
     * A QoS 2 publish that has been routed, and not yet released.
     *
     * @param fingerprint a checksum of its routing key and payload
     * @param history a hash of the session's history when it was stored
     * @param owed the name checksums of the destinations that have not confirmed it
     */
    record Receipt(int fingerprint, int history, Set<Integer> owed) {}

    private record Write(CompletableFuture<Void> result, Consumer<Boolean> onDone) {}

    ReceiptStore(SessionState state) {
        this.state = state;
        blocks = new HashMap<>(state.takeRestored(PREFIX));
        for (byte[] block : blocks.values()) {
            new RecordReader(block).expectVersion("version of the QoS 2 receipts", VERSION);
            for (int offset = 1; offset < block.length; offset = endOf(block, offset)) {
                owedCount += owedAt(block, offset);
            }
        }
    }

    @Nullable
    Receipt find(int packetId) {
        byte[] block = blocks.getOrDefault(keyOf(packetId), EMPTY_BLOCK);
        int offset = offsetOf(block, packetId);
        if (offset == block.length) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(block).position(offset + 1);
        int fingerprint = in.getInt();
        int history = in.getInt();
        Set<Integer> owed = new HashSet<>();
        for (int count = in.getChar(); count > 0; count--) {
            owed.add(in.getInt());
        }
        return new Receipt(fingerprint, history, owed);
    }

    /**
     * Sets or removes a receipt. One that would exceed {@link #MAX_OWED} is not stored.
     *
     * @param onDone learns whether the change is durable, in the order of the calls, and possibly during this one
     */
    void update(int packetId, @Nullable Receipt receipt, Consumer<Boolean> onDone) {
        String key = keyOf(packetId);
        byte[] block = blocks.getOrDefault(key, EMPTY_BLOCK);
        int start = offsetOf(block, packetId);
        boolean exists = start < block.length;
        int newOwedCount = owedCount
                - (exists ? owedAt(block, start) : 0)
                + (receipt == null ? 0 : receipt.owed().size());
        CompletableFuture<Void> result;
        if (newOwedCount > MAX_OWED) {
            result = CompletableFuture.failedFuture(new IllegalStateException("too many owed destinations"));
        } else if (exists || receipt != null) {
            owedCount = newOwedCount;
            result = write(key, splice(block, start, exists ? endOf(block, start) : start, encode(packetId, receipt)));
        } else {
            result = CompletableFuture.completedFuture(null);
        }
        Write previous = writes.peekLast();
        writes.add(new Write(result, onDone));
        // The updates of a batch share their result.
        if (previous == null || !previous.result().equals(result)) {
            result.whenComplete((ignored, failure) -> reportWrites());
        }
    }

    private CompletableFuture<Void> write(String key, byte[] block) {
        if (block.length == EMPTY_BLOCK.length) {
            blocks.remove(key);
            return state.update(key, null).toCompletableFuture();
        }
        blocks.put(key, block);
        return state.update(key, block).toCompletableFuture();
    }

    private void reportWrites() {
        while (!writes.isEmpty() && writes.element().result().isDone()) {
            Write write = writes.remove();
            write.onDone().accept(!write.result().isCompletedExceptionally());
        }
    }

    /** Returns the number of updates whose result has not been reported. */
    int pendingCount() {
        return writes.size();
    }

    private static String keyOf(int packetId) {
        return PREFIX + Integer.toHexString(packetId >> Byte.SIZE);
    }

    /** Returns the length of the block if it has no receipt for the id. */
    private static int offsetOf(byte[] block, int packetId) {
        int offset = 1;
        while (offset < block.length && block[offset] != (byte) packetId) {
            offset = endOf(block, offset);
        }
        return offset;
    }

    private static int endOf(byte[] block, int offset) {
        return offset + HEAD_BYTES + Integer.BYTES * owedAt(block, offset);
    }

    private static int owedAt(byte[] block, int offset) {
        return (block[offset + COUNT_OFFSET] & 0xff) << Byte.SIZE | (block[offset + COUNT_OFFSET + 1] & 0xff);
    }

    private static byte[] encode(int packetId, @Nullable Receipt receipt) {
        if (receipt == null) {
            return new byte[0];
        }
        int count = receipt.owed().size();
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + Integer.BYTES * count);
        out.put((byte) packetId).putInt(receipt.fingerprint());
        out.putInt(receipt.history()).putChar((char) count);
        receipt.owed().forEach(out::putInt);
        return out.array();
    }

    private static byte[] splice(byte[] block, int start, int end, byte[] replacement) {
        return ByteBuffer.allocate(block.length - (end - start) + replacement.length)
                .put(block, 0, start)
                .put(replacement)
                .put(block, end, block.length - end)
                .array();
    }
}

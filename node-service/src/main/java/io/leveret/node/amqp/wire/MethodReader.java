package io.leveret.node.amqp.wire;

import io.leveret.model.LosslessUtf8;
import io.leveret.node.broker.message.FieldTableCodec;
import io.leveret.node.broker.message.FieldTableException;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the arguments of a method from a buffer. Each connection has one reader, which it uses for all methods. */
final class MethodReader {
    private final ShortStringCache cache = new ShortStringCache();
    private final byte[] scratch = new byte[FieldWriter.MAX_SHORT_STRING_BYTES];
    private ByteBuf in;
    private int end;
    private int bits;
    /** The mask of the next bit in {@link #bits}, or 0 if the previous field was not a bit. */
    private int nextBit;

    MethodReader(ByteBuf initialBuffer) {
        in = initialBuffer;
    }

    /** Starts reading a method's arguments, which end at {@code endIndex} in the buffer. */
    void start(ByteBuf buffer, int endIndex) {
        in = buffer;
        end = endIndex;
        nextBit = 0;
    }

    boolean isAtEnd() {
        return in.readerIndex() == end;
    }

    /** Reads a bit field. Consecutive bits share one octet; no method has more than eight. */
    boolean bit() {
        if (nextBit == 0) {
            bits = octet();
            nextBit = 1;
        }
        boolean isSet = (bits & nextBit) != 0;
        nextBit <<= 1;
        return isSet;
    }

    int octet() {
        return requireReadable(1).readUnsignedByte();
    }

    int shortInt() {
        return requireReadable(2).readUnsignedShort();
    }

    int longInt() {
        return requireReadable(4).readInt();
    }

    long longLong() {
        return requireReadable(8).readLong();
    }

    byte[] longString() {
        int length = longInt();
        if (length < 0) {
            throw TruncatedException.INSTANCE;
        }
        ByteBuf buffer = requireReadable(length);
        byte[] bytes = new byte[length];
        buffer.readBytes(bytes);
        return bytes;
    }

    Map<String, @Nullable Object> table() {
        byte[] bytes = longString();
        try {
            return FieldTableCodec.decode(bytes);
        } catch (FieldTableException e) {
            throw AmqpException.connection(ReplyCode.SYNTAX_ERROR, String.valueOf(e.getMessage()));
        }
    }

    String shortString() {
        return requireUtf8(readShortString(false));
    }

    /** Reads a short string that is likely to be repeated, such as the exchange name of a publish. */
    String cachedShortString() {
        return requireUtf8(readShortString(true));
    }

    /** Reads the routing key of a message. As in RabbitMQ, it may have any bytes, unlike the key of a binding. */
    String messageKey() {
        return readShortString(true);
    }

    private String readShortString(boolean useCache) {
        int length = octet();
        if (length == 0) {
            return "";
        }
        requireReadable(length).readBytes(scratch, 0, length);
        int hash = 0;
        int combinedBits = 0;
        for (int i = 0; i < length; i++) {
            hash = 31 * hash + scratch[i];
            combinedBits |= scratch[i];
        }
        if (combinedBits < 0) {
            return LosslessUtf8.decode(scratch, 0, length);
        }
        return useCache
                ? cache.decodeAscii(scratch, length, hash)
                : new String(scratch, 0, length, StandardCharsets.ISO_8859_1);
    }

    private static String requireUtf8(String text) {
        if (LosslessUtf8.isBinary(text)) {
            throw AmqpException.connection(ReplyCode.FRAME_ERROR, "Malformed UTF-8 in shortstr");
        }
        return text;
    }

    private ByteBuf requireReadable(int bytes) {
        if (end - in.readerIndex() < bytes) {
            throw TruncatedException.INSTANCE;
        }
        nextBit = 0;
        return in;
    }

    /** Thrown when the arguments are truncated. The frame decoder reports the error, because it has the raw bytes. */
    static final class TruncatedException extends RuntimeException {
        static final TruncatedException INSTANCE = new TruncatedException();

        private TruncatedException() {
            super("truncated", null, false, false);
        }
    }
}

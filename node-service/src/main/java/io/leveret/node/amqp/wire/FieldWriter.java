package io.leveret.node.amqp.wire;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.ShortString;
import io.leveret.node.broker.message.FieldTableCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes the field types of AMQP methods: strings, tables and bits. */
final class FieldWriter {
    static final int MAX_SHORT_STRING_BYTES = 255;

    private FieldWriter() {}

    static void writeShortString(ByteBuf out, String text) {
        int lengthIndex = out.writerIndex();
        out.writeByte(0);
        int length = ByteBufUtil.writeUtf8(out, text);
        if (length > MAX_SHORT_STRING_BYTES) {
            throw new IllegalArgumentException("short string is too long: " + length + " bytes");
        }
        out.setByte(lengthIndex, length);
    }

    /** Writes the routing key of a message, which need not be UTF-8. */
    static void writeMessageKey(ByteBuf out, String key) {
        byte[] bytes = LosslessUtf8.encode(ShortString.checked("routing key", key));
        out.writeByte(bytes.length).writeBytes(bytes);
    }

    static void writeLongString(ByteBuf out, byte[] bytes) {
        out.writeInt(bytes.length);
        out.writeBytes(bytes);
    }

    static void writeTable(ByteBuf out, Map<String, @Nullable Object> table) {
        writeLongString(out, FieldTableCodec.encode(table));
    }

    static void writeBits(ByteBuf out, boolean... bits) {
        int octet = 0;
        for (int i = 0; i < bits.length; i++) {
            octet |= bits[i] ? 1 << i : 0;
        }
        out.writeByte(octet);
    }
}

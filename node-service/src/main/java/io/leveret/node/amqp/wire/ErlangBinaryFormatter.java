package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;

/** Formats bytes in error messages as RabbitMQ does: {@code <<0,20>>} or {@code <<"text">>}. */
final class ErlangBinaryFormatter {
    private static final int MAX_SNIPPET_BYTES = 16;
    /** Maximum number of bytes formatted as numbers, since more would not fit into a short string. */
    private static final int MAX_NUMERIC_BYTES = 120;

    private ErlangBinaryFormatter() {}

    /** Formats the start of a payload as "all octets = …" or "first 16 octets = …". */
    static String snippet(ByteBuf payload) {
        int length = payload.readableBytes();
        String prefix = length <= MAX_SNIPPET_BYTES ? "all" : "first " + MAX_SNIPPET_BYTES;
        return prefix + " octets = " + formatAsText(payload, Math.min(length, MAX_SNIPPET_BYTES));
    }

    /** Formats the bytes as decimal numbers, such as {@code <<0,20>>}. */
    static String formatAsNumbers(ByteBuf bytes) {
        return formatAsNumbers(bytes, Math.min(bytes.readableBytes(), MAX_NUMERIC_BYTES));
    }

    private static String formatAsText(ByteBuf bytes, int length) {
        StringBuilder text = new StringBuilder("<<\"");
        for (int i = 0; i < length; i++) {
            int octet = bytes.getUnsignedByte(bytes.readerIndex() + i);
            boolean isPrintable = (octet >= 32 && octet <= 126) || octet >= 160;
            if (!isPrintable) {
                return formatAsNumbers(bytes, length);
            }
            if (octet == '"' || octet == '\\') {
                text.append('\\');
            }
            text.append((char) octet);
        }
        return length == 0 ? "<<>>" : text.append("\">>").toString();
    }

    private static String formatAsNumbers(ByteBuf bytes, int length) {
        StringBuilder text = new StringBuilder("<<");
        for (int i = 0; i < length; i++) {
            text.append(i == 0 ? "" : ",").append(bytes.getUnsignedByte(bytes.readerIndex() + i));
        }
        return text.append(">>").toString();
    }
}

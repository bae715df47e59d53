package io.leveret.node.broker.message;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.ShortString;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes field tables as RabbitMQ and its clients do. Where their type tags differ from the 0-9-1
 * specification, its errata apply.
 *
 * <table> <caption>tag, name, Java value</caption>
 * <tr><td>t</td><td>bool</td><td>Boolean</td></tr>
 * <tr><td>b, B</td><td>byte, unsignedbyte</td><td>Byte, Short</td></tr>
 * <tr><td>s, u</td><td>short, unsignedshort</td><td>Short, Integer</td></tr>
 * <tr><td>I, i</td><td>signedint, unsignedint</td><td>Integer, Long</td></tr>
 * <tr><td>l, L</td><td>long</td><td>Long</td></tr>
 * <tr><td>f, d</td><td>float, double</td><td>Float, Double</td></tr>
 * <tr><td>D</td><td>decimal</td><td>BigDecimal</td></tr>
 * <tr><td>S</td><td>longstr</td><td>String, or byte[] when the bytes are not UTF-8</td></tr>
 * <tr><td>x</td><td>binary</td><td>byte[]</td></tr>
 * <tr><td>T</td><td>timestamp</td><td>Date, in whole seconds</td></tr>
 * <tr><td>A</td><td>array</td><td>List</td></tr>
 * <tr><td>F</td><td>table</td><td>Map</td></tr>
 * <tr><td>V</td><td>void</td><td>null</td></tr>
 * </table>
 *
 * Decoded maps and lists are unmodifiable and keep their order. If a field name is repeated, the first occurrence wins.
 */
public final class FieldTableCodec {
    /** Maximum nesting depth: enough for any client, but too small to overflow the stack. */
    public static final int MAX_DEPTH = 64;

    private FieldTableCodec() {}

    /** Returns whether a decoded value is an integer of any width. */
    public static boolean isInteger(@Nullable Object value) {
        return value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte;
    }

    /** Decodes the content of a table, without its length. Throws {@link FieldTableException} if it is invalid. */
    public static Map<String, @Nullable Object> decode(byte[] bytes, int offset, int length) {
        return readTable(ByteBuffer.wrap(bytes, offset, length), 0);
    }

    public static Map<String, @Nullable Object> decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    /** Validates the content of a table without decoding it. Throws in the same cases as {@link #decode}. */
    static void validate(byte[] bytes, int offset, int length) {
        skipEntries(ByteBuffer.wrap(bytes, offset, length), 0);
    }

    private static void skipEntries(ByteBuffer in, int depth) {
        int end = in.limit();
        while (in.position() < end) {
            skip(in, in.get() & 0xff);
            skipValue(in, depth);
        }
    }

    private static void skipValue(ByteBuffer in, int depth) {
        requireBytes(in, 1);
        byte typeTag = in.get();
        switch (typeTag) {
            case 't', 'b', 'B' -> skip(in, 1);
            case 's', 'u' -> skip(in, 2);
            case 'I', 'i', 'f' -> skip(in, 4);
            case 'D' -> skip(in, 5);
            case 'l', 'L', 'd', 'T' -> skip(in, 8);
            case 'S', 'x' -> skip(in, readLength(in));
            case 'A', 'F' -> skipContainer(in, typeTag, nestedDepth(depth));
            case 'V' -> {}
            default -> throw unknownType(typeTag);
        }
    }

    /** Skips an array or table, whose entries must fill its declared length exactly. */
    private static void skipContainer(ByteBuffer in, byte typeTag, int depth) {
        int length = readLength(in);
        requireBytes(in, length);
        int outerLimit = in.limit();
        in.limit(in.position() + length);
        if (typeTag == 'F') {
            skipEntries(in, depth);
        } else {
            while (in.hasRemaining()) {
                skipValue(in, depth);
            }
        }
        in.limit(outerLimit);
    }

    private static void skip(ByteBuffer in, int bytes) {
        requireBytes(in, bytes).position(in.position() + bytes);
    }

    /**
     * Encodes the content of a table, without its length. An {@link EncodedValue} is written verbatim.
     *
     * @throws FieldTableException if a value's type is not supported in a table
     */
    public static byte[] encode(Map<String, ?> table) {
        ByteSink sink = new ByteSink();
        writeEntries(sink, table, 0);
        return sink.toBytes();
    }

    /**
     * Returns the content of a modified table: the added fields, then the remaining ones in their original order and
     * encoding. Throws in the same cases as {@link #decode} and {@link #encode}.
     */
    static byte[] splice(byte[] bytes, int offset, int length, Set<String> removedNames, Map<String, ?> addedFields) {
        ByteSink sink = new ByteSink();
        writeEntries(sink, addedFields, 0);
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
        while (in.hasRemaining()) {
            int start = in.position();
            String name = readName(slice(in, in.get() & 0xff));
            skipValue(in, 0);
            if (!removedNames.contains(name) && !addedFields.containsKey(name)) {
                sink.writeBytes(bytes, start, in.position() - start);
            }
        }
        return sink.toBytes();
    }

    /**
     * Returns the encoded elements of an array field, as many as {@link #decode} would return, or none if the field is
     * missing or not an array. Throws {@link FieldTableException} if the table is invalid.
     */
    static List<EncodedValue> arrayElements(byte[] bytes, int offset, int length, String field) {
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
        while (in.hasRemaining()) {
            String name = readName(slice(in, in.get() & 0xff));
            int start = in.position();
            skipValue(in, 0);
            if (name.equals(field)) {
                return bytes[start] == 'A' ? arrayElements(bytes, start + 5, in.position()) : List.of();
            }
        }
        return List.of();
    }

    private static List<EncodedValue> arrayElements(byte[] bytes, int start, int end) {
        List<EncodedValue> elements = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(bytes, start, end - start);
        while (in.hasRemaining()) {
            int position = in.position();
            skipValue(in, 1);
            elements.add(new EncodedValue(bytes, position, in.position() - position));
        }
        return elements;
    }

    /** Returns the protocol's name for the type of a value, as used in error messages. */
    public static String typeName(@Nullable Object value) {
        if (value == null) {
            return "void";
        } else if (value instanceof String) {
            return "longstr";
        } else if (value instanceof Boolean) {
            return "bool";
        } else if (value instanceof Integer) {
            return "signedint";
        } else if (value instanceof Long) {
            return "long";
        } else if (value instanceof Short) {
            return "short";
        } else if (value instanceof Byte) {
            return "byte";
        } else if (value instanceof Double) {
            return "double";
        } else if (value instanceof Float) {
            return "float";
        } else if (value instanceof BigDecimal) {
            return "decimal";
        } else if (value instanceof Date) {
            return "timestamp";
        } else if (value instanceof List) {
            return "array";
        } else if (value instanceof Map) {
            return "table";
        }
        return "binary";
    }

    private static Map<String, @Nullable Object> readTable(ByteBuffer in, int depth) {
        if (!in.hasRemaining()) {
            return Map.of();
        }
        Map<String, @Nullable Object> table = new LinkedHashMap<>();
        while (in.hasRemaining()) {
            String key = readName(slice(in, in.get() & 0xff));
            Object value = readValue(in, depth);
            if (!table.containsKey(key)) {
                table.put(key, value);
            }
        }
        return Collections.unmodifiableMap(table);
    }

    /** Reads a field name. A name that is not valid UTF-8 is truncated, so that it fits 255 bytes when re-encoded. */
    private static String readName(ByteBuffer in) {
        if (readText(in) instanceof String name) {
            return name;
        }
        byte[] bytes = readBytes(in.rewind());
        return new String(bytes, 0, Math.min(bytes.length, ShortString.BYTES_MAX / 2), StandardCharsets.ISO_8859_1);
    }

    private static @Nullable Object readValue(ByteBuffer in, int depth) {
        requireBytes(in, 1);
        byte typeTag = in.get();
        switch (typeTag) {
            case 't':
                return requireBytes(in, 1).get() != 0;
            case 'b':
                return requireBytes(in, 1).get();
            case 'B':
                return (short) (requireBytes(in, 1).get() & 0xff);
            case 's':
                return requireBytes(in, 2).getShort();
            case 'u':
                return requireBytes(in, 2).getShort() & 0xffff;
            case 'I':
                return requireBytes(in, 4).getInt();
            case 'i':
                return requireBytes(in, 4).getInt() & 0xffff_ffffL;
            case 'l', 'L':
                return requireBytes(in, 8).getLong();
            case 'f':
                return requireBytes(in, 4).getFloat();
            case 'd':
                return requireBytes(in, 8).getDouble();
            case 'D':
                return readDecimal(requireBytes(in, 5));
            case 'T':
                return readTime(requireBytes(in, 8).getLong());
            case 'S':
                return readText(slice(in, readLength(in)));
            case 'x':
                return readBytes(slice(in, readLength(in)));
            case 'A':
                return readList(slice(in, readLength(in)), nestedDepth(depth));
            case 'F':
                return readTable(slice(in, readLength(in)), nestedDepth(depth));
            case 'V':
                return null;
            default:
                throw unknownType(typeTag);
        }
    }

    private static FieldTableException unknownType(byte typeTag) {
        return new FieldTableException("unknown field type " + (typeTag & 0xff));
    }

    private static List<@Nullable Object> readList(ByteBuffer in, int depth) {
        List<@Nullable Object> list = new ArrayList<>();
        while (in.hasRemaining()) {
            list.add(readValue(in, depth));
        }
        return Collections.unmodifiableList(list);
    }

    private static BigDecimal readDecimal(ByteBuffer in) {
        int scale = in.get() & 0xff;
        return new BigDecimal(BigInteger.valueOf(in.getInt()), scale);
    }

    /** Clamps a timestamp that would overflow in milliseconds to the largest representable one. */
    private static Date readTime(long seconds) {
        boolean isTooLarge = seconds < 0 || seconds > Long.MAX_VALUE / 1000;
        return new Date(isTooLarge ? Long.MAX_VALUE / 1000 * 1000 : seconds * 1000);
    }

    private static Object readText(ByteBuffer in) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(in.duplicate()).toString();
        } catch (CharacterCodingException e) {
            return readBytes(in);
        }
    }

    private static byte[] readBytes(ByteBuffer in) {
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        return bytes;
    }

    private static int nestedDepth(int depth) {
        if (depth >= MAX_DEPTH) {
            throw new FieldTableException("tables are nested more than " + MAX_DEPTH + " deep");
        }
        return depth + 1;
    }

    private static int readLength(ByteBuffer in) {
        int length = requireBytes(in, 4).getInt();
        if (length < 0) {
            throw new FieldTableException("a field is longer than its table");
        }
        return length;
    }

    private static ByteBuffer slice(ByteBuffer in, int length) {
        requireBytes(in, length);
        ByteBuffer slice = in.slice(in.position(), length);
        in.position(in.position() + length);
        return slice;
    }

    private static ByteBuffer requireBytes(ByteBuffer in, int bytes) {
        if (in.remaining() < bytes) {
            throw new FieldTableException("a field is longer than its table");
        }
        return in;
    }

    private static void writeEntries(ByteSink out, Map<?, ?> table, int depth) {
        for (Map.Entry<?, ?> entry : table.entrySet()) {
            out.writeShortString(String.valueOf(entry.getKey()));
            writeValue(out, entry.getValue(), depth);
        }
    }

    private static void writeValue(ByteSink out, @Nullable Object value, int depth) {
        if (value == null) {
            out.writeByte('V');
        } else if (value instanceof String text) {
            out.writeByte('S');
            out.writeLongString(LosslessUtf8.encode(text));
        } else if (value instanceof byte[] bytes) {
            out.writeByte('x');
            out.writeLongString(bytes);
        } else if (value instanceof EncodedValue encoded) {
            encoded.writeTo(out);
        } else if (value instanceof Boolean flag) {
            out.writeByte('t');
            out.writeByte(flag ? 1 : 0);
        } else if (value instanceof Number number) {
            writeNumber(out, number);
        } else if (value instanceof Date time) {
            out.writeByte('T');
            out.writeLong(time.getTime() / 1000);
        } else if (value instanceof Map<?, ?> table) {
            out.writeByte('F');
            int position = reserveLength(out);
            writeEntries(out, table, nestedDepth(depth));
            out.setInt(position, out.size() - position - 4);
        } else if (value instanceof List<?> list) {
            out.writeByte('A');
            int position = reserveLength(out);
            int elementDepth = nestedDepth(depth);
            list.forEach(element -> writeValue(out, element, elementDepth));
            out.setInt(position, out.size() - position - 4);
        } else {
            throw new FieldTableException(
                    "a field table holds no " + value.getClass().getSimpleName());
        }
    }

    private static int reserveLength(ByteSink out) {
        int position = out.size();
        out.writeInt(0);
        return position;
    }

    private static void writeNumber(ByteSink out, Number value) {
        if (value instanceof Long number) {
            out.writeByte('l');
            out.writeLong(number);
        } else if (value instanceof Integer number) {
            out.writeByte('I');
            out.writeInt(number);
        } else if (value instanceof Short number) {
            out.writeByte('s');
            out.writeShort(number);
        } else if (value instanceof Byte number) {
            out.writeByte('b');
            out.writeByte(number);
        } else if (value instanceof Double number) {
            out.writeByte('d');
            out.writeLong(Double.doubleToRawLongBits(number));
        } else if (value instanceof Float number) {
            out.writeByte('f');
            out.writeInt(Float.floatToRawIntBits(number));
        } else if (value instanceof BigDecimal number
                && number.scale() >= 0
                && number.scale() <= 255
                && number.unscaledValue().bitLength() < 32) {
            out.writeByte('D');
            out.writeByte(number.scale());
            out.writeInt(number.unscaledValue().intValue());
        } else {
            throw new FieldTableException("a field table cannot hold the number " + value);
        }
    }
}

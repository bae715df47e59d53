package io.leveret.node.broker.definitions;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.FieldTableCodec;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a field table or JSON value as a tag followed by the value. Table keys are sorted, so that equal tables have
 * equal bytes. Nesting is bounded, because the reader is recursive.
 */
final class FieldValueCodec {
    /** Maximum nesting depth. Enough for API JSON and for any client's table, where each table counts twice. */
    private static final int MAX_NESTING = 2 * FieldTableCodec.MAX_DEPTH + 2;

    private static final int NULL = 0;
    private static final int FALSE = 1;
    private static final int TRUE = 2;
    private static final int STRING = 3;
    private static final int BYTE = 4;
    private static final int SHORT = 5;
    private static final int INT = 6;
    private static final int LONG = 7;
    private static final int FLOAT = 8;
    private static final int DOUBLE = 9;
    private static final int DECIMAL = 10;
    private static final int DATE = 11;
    private static final int BYTES = 12;
    private static final int LIST = 13;
    private static final int TABLE = 14;

    private FieldValueCodec() {}

    static byte[] encode(Map<String, ?> table) {
        RecordWriter out = new RecordWriter();
        writeTable(out, table);
        return out.toByteArray();
    }

    static void writeTable(RecordWriter out, Map<String, ?> table) {
        writeTable(out, table, 0);
    }

    static void write(RecordWriter out, @Nullable Object value) {
        write(out, value, 0);
    }

    private static void writeTable(RecordWriter out, Map<?, ?> table, int depth) {
        checkDepth(depth);
        TreeMap<String, @Nullable Object> sorted = new TreeMap<>();
        table.forEach((key, value) -> sorted.put((String) key, value));
        out.putVarint(sorted.size());
        sorted.forEach((key, value) -> {
            out.putText(key);
            write(out, value, depth + 1);
        });
    }

    private static void write(RecordWriter out, @Nullable Object value, int depth) {
        checkDepth(depth);
        if (value == null) {
            out.putByte(NULL);
        } else if (value instanceof Boolean bool) {
            out.putByte(bool ? TRUE : FALSE);
        } else if (value instanceof String string) {
            out.putByte(STRING);
            out.putText(string);
        } else if (value instanceof Number number) {
            writeNumber(out, number);
        } else if (value instanceof Date date) {
            out.putByte(DATE);
            out.putFixedLong(date.getTime());
        } else if (value instanceof byte[] bytes) {
            out.putByte(BYTES);
            out.putBytes(bytes);
        } else if (value instanceof List<?> list) {
            out.putByte(LIST);
            out.putVarint(list.size());
            list.forEach(item -> write(out, item, depth + 1));
        } else if (value instanceof Map<?, ?> map) {
            out.putByte(TABLE);
            writeTable(out, map, depth + 1);
        } else {
            throw new IllegalArgumentException(
                    "no field value: " + value.getClass().getName());
        }
    }

    private static void writeNumber(RecordWriter out, Number number) {
        if (number instanceof Byte) {
            out.putByte(BYTE);
            out.putByte(number.byteValue());
        } else if (number instanceof Short) {
            out.putByte(SHORT);
            out.putFixedInt(number.shortValue());
        } else if (number instanceof Integer) {
            out.putByte(INT);
            out.putFixedInt(number.intValue());
        } else if (number instanceof Long) {
            out.putByte(LONG);
            out.putFixedLong(number.longValue());
        } else if (number instanceof Float) {
            out.putByte(FLOAT);
            out.putFixedInt(Float.floatToRawIntBits(number.floatValue()));
        } else if (number instanceof Double) {
            out.putByte(DOUBLE);
            out.putFixedLong(Double.doubleToRawLongBits(number.doubleValue()));
        } else if (number instanceof BigDecimal decimal) {
            out.putByte(DECIMAL);
            out.putFixedInt(decimal.scale());
            out.putBytes(decimal.unscaledValue().toByteArray());
        } else {
            throw new IllegalArgumentException(
                    "no field value: " + number.getClass().getName());
        }
    }

    static Map<String, Object> readTable(RecordReader in) {
        return readTable(in, 0);
    }

    static @Nullable Object read(RecordReader in) {
        return read(in, 0);
    }

    private static Map<String, Object> readTable(RecordReader in, int depth) {
        checkDepth(depth);
        int count = in.getCount();
        if (count == 0) {
            return Collections.emptyMap();
        }
        // Every node keeps a table for each queue and binding, and most have at most two entries.
        Map<String, Object> table = count <= 2 ? new LinkedHashMap<>(4) : new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            putNullable(table, in.getSharedText(), read(in, depth + 1));
        }
        return Collections.unmodifiableMap(table);
    }

    private static @Nullable Object read(RecordReader in, int depth) {
        checkDepth(depth);
        int tag = in.getByte();
        return switch (tag) {
            case NULL -> null;
            case FALSE -> false;
            case TRUE -> true;
            case STRING -> in.getText();
            case BYTE -> (byte) in.getByte();
            case SHORT -> (short) in.getFixedInt();
            case INT -> in.getFixedInt();
            case LONG -> in.getFixedLong();
            case FLOAT -> Float.intBitsToFloat(in.getFixedInt());
            case DOUBLE -> Double.longBitsToDouble(in.getFixedLong());
            case DECIMAL -> readDecimal(in);
            case DATE -> new Date(in.getFixedLong());
            case BYTES -> in.getBytes();
            case LIST -> readList(in, depth);
            case TABLE -> readTable(in, depth + 1);
            default -> throw CodecException.unknown("a field value with tag", tag);
        };
    }

    private static BigDecimal readDecimal(RecordReader in) {
        int scale = in.getFixedInt();
        byte[] unscaled = in.getBytes();
        if (unscaled.length == 0) {
            throw new CodecException("a decimal without digits");
        }
        return new BigDecimal(new BigInteger(unscaled), scale);
    }

    private static List<Object> readList(RecordReader in, int depth) {
        int count = in.getCount();
        List<Object> list = new ArrayList<>(Math.min(count, 1024));
        for (int i = 0; i < count; i++) {
            addNullable(list, read(in, depth + 1));
        }
        return Collections.unmodifiableList(list);
    }

    @SuppressWarnings("NullAway") // a field value may be null, which the map's type cannot express
    private static void putNullable(Map<String, Object> table, String key, @Nullable Object value) {
        table.put(key, value);
    }

    @SuppressWarnings("NullAway") // a field value may be null
    private static void addNullable(List<Object> list, @Nullable Object value) {
        list.add(value);
    }

    private static void checkDepth(int depth) {
        if (depth > MAX_NESTING) {
            throw new CodecException("values nested deeper than " + MAX_NESTING);
        }
    }
}

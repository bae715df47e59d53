package io.leveret.system.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The encoding of AMQP's values, in code that the broker does not share. Each character of a string is one byte, so that any bytes can be
 * sent and shown. A signature has a letter for each field: 1, 2, 4 or 8 for a number of that size, s for a short string, F for a table.
 */
final class Wire {
    private static final String PROPERTY_TYPES = "ssF11ssss8ssss";
    private static final List<String> PROPERTIES = List.of(
            "content_type",
            "content_encoding",
            "headers",
            "delivery_mode",
            "priority",
            "correlation_id",
            "reply_to",
            "expiration",
            "message_id",
            "timestamp",
            "type",
            "user_id",
            "app_id",
            "cluster_id");
    private static final Map<Character, Integer> SIZES = Map.ofEntries(
            Map.entry('t', 1),
            Map.entry('b', 1),
            Map.entry('B', 1),
            Map.entry('s', 2),
            Map.entry('u', 2),
            Map.entry('I', 4),
            Map.entry('i', 4),
            Map.entry('f', 4),
            Map.entry('D', 5),
            Map.entry('l', 8),
            Map.entry('d', 8),
            Map.entry('T', 8),
            Map.entry('V', 0));

    private Wire() {}

    /** A value in a table that is not a string, list or table. A fraction is given by its bits. */
    record Typed(char type, long bits) {
        static final Typed TRUE = new Typed('t', 1);
        static final Typed VOID = new Typed('V', 0);

        static Typed of(long number) {
            return new Typed(number == (int) number ? 'I' : 'l', number);
        }

        static Typed of(double number) {
            return new Typed('d', Double.doubleToLongBits(number));
        }

        @Override
        public String toString() {
            return type + ":" + (type == 'd' ? String.valueOf(Double.longBitsToDouble(bits)) : String.valueOf(bits));
        }
    }

    /** A value of the type x. */
    record Binary(String bytes) {}

    static byte[] encode(String signature, List<?> fields) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int at = 0; at < signature.length(); at++) {
            Object field = fields.get(at);
            switch (signature.charAt(at)) {
                case 's' -> sized(out, 1, ((String) field).getBytes(ISO_8859_1));
                case 'S' -> sized(out, 4, ((String) field).getBytes(ISO_8859_1));
                case 'F' -> table(out, (Map<?, ?>) field);
                default -> number(out, signature.charAt(at) - '0', ((Number) field).longValue());
            }
        }
        return out.toByteArray();
    }

    static byte[] encodeProperties(Map<String, Object> properties) {
        StringBuilder signature = new StringBuilder("2");
        List<Object> fields = new ArrayList<>();
        int flags = 0;
        for (int at = 0; at < PROPERTIES.size(); at++) {
            if (properties.containsKey(PROPERTIES.get(at))) {
                flags |= 0x8000 >> at;
                signature.append(PROPERTY_TYPES.charAt(at));
                fields.add(properties.get(PROPERTIES.get(at)));
            }
        }
        fields.add(0, flags);
        return encode(signature.toString(), fields);
    }

    private static void number(ByteArrayOutputStream out, int bytes, long value) {
        for (int at = bytes - 1; at >= 0; at--) {
            out.write((int) (value >> 8 * at));
        }
    }

    private static void sized(ByteArrayOutputStream out, int lengthBytes, byte[] content) {
        number(out, lengthBytes, content.length);
        out.writeBytes(content);
    }

    private static void table(ByteArrayOutputStream out, Map<?, ?> table) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        table.forEach((name, value) -> {
            sized(content, 1, ((String) name).getBytes(ISO_8859_1));
            value(content, value);
        });
        sized(out, 4, content.toByteArray());
    }

    private static void value(ByteArrayOutputStream out, Object value) {
        if (value instanceof Typed typed) {
            out.write(typed.type());
            number(out, SIZES.get(typed.type()), typed.bits());
        } else if (value instanceof Binary binary) {
            out.write('x');
            sized(out, 4, binary.bytes().getBytes(ISO_8859_1));
        } else if (value instanceof Map<?, ?> table) {
            out.write('F');
            table(out, table);
        } else if (value instanceof List<?> list) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            list.forEach(each -> value(content, each));
            out.write('A');
            sized(out, 4, content.toByteArray());
        } else {
            out.write('S');
            sized(out, 4, ((String) value).getBytes(ISO_8859_1));
        }
    }

    static List<Object> decode(String signature, ByteBuffer in) {
        List<Object> fields = new ArrayList<>();
        for (char type : signature.toCharArray()) {
            fields.add(
                    switch (type) {
                        case 's' -> text(in, 1);
                        case 'F' -> table(slice(in, 4));
                        default -> number(in, type - '0');
                    });
        }
        return fields;
    }

    static Map<String, Object> decodeProperties(ByteBuffer in) {
        Map<String, Object> properties = new TreeMap<>();
        int flags = in.getShort();
        for (int at = 0; at < PROPERTIES.size(); at++) {
            if ((flags & 0x8000 >> at) != 0) {
                properties.put(
                        PROPERTIES.get(at),
                        decode(PROPERTY_TYPES.substring(at, at + 1), in).get(0));
            }
        }
        return properties;
    }

    private static long number(ByteBuffer in, int bytes) {
        long value = 0;
        for (int at = 0; at < bytes; at++) {
            value = value << 8 | Byte.toUnsignedInt(in.get());
        }
        return value;
    }

    private static ByteBuffer slice(ByteBuffer in, int lengthBytes) {
        int length = (int) number(in, lengthBytes);
        ByteBuffer slice = in.slice(in.position(), length);
        in.position(in.position() + length);
        return slice;
    }

    private static String text(ByteBuffer in, int lengthBytes) {
        return ISO_8859_1.decode(slice(in, lengthBytes)).toString();
    }

    /** Sorted, because the order of fields means nothing. */
    private static Map<String, Object> table(ByteBuffer in) {
        Map<String, Object> table = new TreeMap<>();
        while (in.hasRemaining()) {
            table.merge(text(in, 1), value(in), (first, second) -> first + " and " + second);
        }
        return table;
    }

    private static Object value(ByteBuffer in) {
        char type = (char) in.get();
        return switch (type) {
            case 'S' -> text(in, 4);
            case 'x' -> new Binary(text(in, 4));
            case 'F' -> table(slice(in, 4));
            case 'A' -> list(slice(in, 4));
            default -> new Typed(type, number(in, SIZES.get(type)));
        };
    }

    private static List<Object> list(ByteBuffer in) {
        List<Object> list = new ArrayList<>();
        while (in.hasRemaining()) {
            list.add(value(in));
        }
        return list;
    }
}

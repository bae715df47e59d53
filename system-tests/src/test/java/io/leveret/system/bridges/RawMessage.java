package io.leveret.system.bridges;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A message as bytes, with any bytes in each property and all field types in its headers. Client libraries decode these.
 *
 * @param properties the encoding of each property by its position; null for a missing one, and for the headers
 * @param headers the encoding of each header by its name
 */
record RawMessage(List<String> properties, Map<String, String> headers, ByteBuffer body) {
    private static final HexFormat HEX = HexFormat.of();
    private static final int COUNT = 14;
    private static final int HEADERS = 2;
    private static final int DELIVERY_MODE = 3;
    private static final int PRIORITY = 4;
    private static final int EXPIRATION = 7;
    private static final int TIMESTAMP = 9;
    private static final int USER_ID = 11;
    private static final String TYPES = "tbBsuIilfdDTVSxAF";
    /** The bytes of a value, for the types that have a fixed size. */
    private static final int[] SIZES = {1, 1, 1, 2, 2, 4, 4, 8, 4, 8, 5, 8, 0};

    static RawMessage random(Random random, int bodyBytes) {
        List<String> properties = new ArrayList<>();
        for (int at = 0; at < COUNT; at++) {
            properties.add(at == HEADERS || at == USER_ID || random.nextInt(4) == 0 ? null : property(random, at));
        }
        Map<String, String> headers = new TreeMap<>();
        for (int count = 1 + random.nextInt(12); count > 0; count--) {
            headers.put("h" + count, value(random, 0));
        }
        byte[] body = new byte[bodyBytes];
        random.nextBytes(body);
        return new RawMessage(properties, headers, ByteBuffer.wrap(body));
    }

    private static String property(Random random, int at) {
        return switch (at) {
            case DELIVERY_MODE -> random.nextBoolean() ? "01" : "02";
            case PRIORITY -> bytes(random, 1);
            case TIMESTAMP -> HEX.toHexDigits(System.currentTimeMillis() / 1000 - random.nextInt(1000));
            case EXPIRATION -> text("86400000");
            default -> sized(bytes(random, random.nextBoolean() ? random.nextInt(20) : random.nextInt(256)), 1);
        };
    }

    private static String value(Random random, int depth) {
        int index = random.nextInt(TYPES.length() - (depth < 3 ? 0 : 2));
        char type = TYPES.charAt(index);
        String content = switch (type) {
            case 't' -> random.nextBoolean() ? "01" : "00";
            // Erlang has no NaN.
            case 'f' -> HEX.toHexDigits(Float.floatToIntBits(random.nextFloat()));
            case 'd' -> HEX.toHexDigits(Double.doubleToLongBits(random.nextGaussian()));
            case 'S', 'x' -> sized(bytes(random, random.nextInt(300)), 4);
            case 'A' -> sized(value(random, depth + 1) + value(random, depth + 1), 4);
            case 'F' -> sized(text("z") + value(random, depth + 1) + text("a") + value(random, depth + 1), 4);
            default -> bytes(random, SIZES[index]);
        };
        return HEX.toHexDigits((byte) type) + content;
    }

    private static String bytes(Random random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return HEX.formatHex(bytes);
    }

    /** A short string in hexadecimal. */
    static String text(String text) {
        return sized(HEX.formatHex(text.getBytes(UTF_8)), 1);
    }

    private static String sized(String content, int lengthBytes) {
        return HEX.toHexDigits(content.length() / 2, 2 * lengthBytes) + content;
    }

    /** The flags and the property list, in hexadecimal. */
    String header() {
        int flags = 0;
        StringBuilder list = new StringBuilder();
        for (int at = 0; at < COUNT; at++) {
            String property = at == HEADERS ? table() : properties.get(at);
            if (property != null) {
                flags |= 0x8000 >> at;
                list.append(property);
            }
        }
        return HEX.toHexDigits((short) flags) + list;
    }

    private String table() {
        StringBuilder table = new StringBuilder();
        headers.forEach((name, value) -> table.append(text(name)).append(value));
        return sized(table.toString(), 4);
    }

    /** Reads a received message, without the headers that brokers add: their names begin with "x-". */
    static RawMessage read(ByteBuffer header, byte[] body) {
        int flags = header.getShort();
        List<String> properties = new ArrayList<>();
        Map<String, String> headers = new TreeMap<>();
        for (int at = 0; at < COUNT; at++) {
            boolean isThere = (flags & (0x8000 >> at)) != 0;
            if (isThere && at == HEADERS) {
                readTable(header, headers);
            }
            properties.add(!isThere || at == HEADERS ? null : take(header, propertyBytes(header, at)));
        }
        headers.keySet().removeIf(each -> each.startsWith("x-"));
        return new RawMessage(properties, headers, ByteBuffer.wrap(body));
    }

    private static int propertyBytes(ByteBuffer header, int at) {
        return switch (at) {
            case DELIVERY_MODE, PRIORITY -> 1;
            case TIMESTAMP -> 8;
            default -> 1 + Byte.toUnsignedInt(header.get(header.position()));
        };
    }

    private static void readTable(ByteBuffer in, Map<String, String> headers) {
        int end = in.getInt() + in.position();
        while (in.position() < end) {
            String name = new String(HEX.parseHex(take(in, Byte.toUnsignedInt(in.get()))), UTF_8);
            int index = TYPES.indexOf(in.get(in.position()));
            headers.put(name, take(in, 1 + (index < SIZES.length ? SIZES[index] : 4 + in.getInt(in.position() + 1))));
        }
    }

    private static String take(ByteBuffer in, int count) {
        byte[] bytes = new byte[count];
        in.get(bytes);
        return HEX.formatHex(bytes);
    }
}

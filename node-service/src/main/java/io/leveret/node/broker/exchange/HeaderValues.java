package io.leveret.node.broker.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.leveret.model.LosslessUtf8;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares and hashes header values by content: a string equals its bytes, and numeric width is ignored. */
final class HeaderValues {
    private HeaderValues() {}

    static boolean isEqual(@Nullable Object left, @Nullable Object right) {
        if (left instanceof Number a && right instanceof Number b) {
            return toDecimal(a).compareTo(toDecimal(b)) == 0;
        }
        boolean isStringAndBytes = (left instanceof String && right instanceof byte[])
                || (left instanceof byte[] && right instanceof String);
        return isStringAndBytes ? Arrays.equals(toBytes(left), toBytes(right)) : strictEquals(left, right);
    }

    /** Compares both value and type. Used for the elements of arrays and tables. */
    private static boolean strictEquals(@Nullable Object left, @Nullable Object right) {
        if (left instanceof List<?> a && right instanceof List<?> b) {
            return a.size() == b.size() && IntStream.range(0, a.size()).allMatch(i -> strictEquals(a.get(i), b.get(i)));
        } else if (left instanceof Map<?, ?> a && right instanceof Map<?, ?> b) {
            return a.keySet().equals(b.keySet())
                    && a.keySet().stream().allMatch(key -> strictEquals(a.get(key), b.get(key)));
        }
        return Objects.deepEquals(left, right);
    }

    private static BigDecimal toDecimal(Number number) {
        if (number instanceof BigDecimal decimal) {
            return decimal;
        }
        double value = number.doubleValue();
        boolean isFloatingPoint = number instanceof Double || number instanceof Float;
        // Infinity and NaN have no decimal value.
        return isFloatingPoint
                ? (Double.isFinite(value) ? BigDecimal.valueOf(value) : BigDecimal.valueOf(Double.MAX_VALUE))
                : BigDecimal.valueOf(number.longValue());
    }

    /** Returns the bytes to hash. The encoding must never change, or messages would be routed to different queues. */
    static byte[] toBytes(@Nullable Object value) {
        return value instanceof byte[] bytes ? bytes : LosslessUtf8.encode(format(value));
    }

    private static String format(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return new String(bytes, ISO_8859_1);
        } else if (value instanceof Date time) {
            return String.valueOf(time.getTime() / 1000);
        } else if (value instanceof List<?> list) {
            return list.stream().map(HeaderValues::format).toList().toString();
        } else if (value instanceof Map<?, ?> table) {
            Map<Object, String> formatted = new LinkedHashMap<>();
            table.forEach((key, element) -> formatted.put(key, format(element)));
            return formatted.toString();
        }
        return String.valueOf(value);
    }
}

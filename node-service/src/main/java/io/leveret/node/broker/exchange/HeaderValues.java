package io.leveret.node.broker.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares and hashes the values of headers by their content: strings are bytes, and numbers have no width. Pure. */
final class HeaderValues {
    private HeaderValues() {}

    static boolean isEqual(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Number a && other instanceof Number b) {
            return decimal(a).compareTo(decimal(b)) == 0;
        }
        boolean isMixed = (one instanceof String && other instanceof byte[])
                || (one instanceof byte[] && other instanceof String);
        return isMixed ? Arrays.equals(bytes(one), bytes(other)) : isSame(one, other);
    }

    /** Within an array or a table the types count, too. */
    private static boolean isSame(@Nullable Object one, @Nullable Object other) {
        if (one instanceof List<?> a && other instanceof List<?> b) {
            return a.size() == b.size() && IntStream.range(0, a.size()).allMatch(at -> isSame(a.get(at), b.get(at)));
        } else if (one instanceof Map<?, ?> a && other instanceof Map<?, ?> b) {
            return a.keySet().equals(b.keySet())
                    && a.keySet().stream().allMatch(name -> isSame(a.get(name), b.get(name)));
        }
        return Objects.deepEquals(one, other);
    }

    private static BigDecimal decimal(Number number) {
        if (number instanceof BigDecimal decimal) {
            return decimal;
        }
        double value = number.doubleValue();
        boolean isFraction = number instanceof Double || number instanceof Float;
        // Infinity and NaN have no decimal value.
        return isFraction
                ? (Double.isFinite(value) ? BigDecimal.valueOf(value) : BigDecimal.valueOf(Double.MAX_VALUE))
                : BigDecimal.valueOf(number.longValue());
    }

    /** The same on every node and in every release, or a value would change its queue. */
    static byte[] bytes(@Nullable Object value) {
        return value instanceof byte[] bytes ? bytes : text(value).getBytes(UTF_8);
    }

    private static String text(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return new String(bytes, ISO_8859_1);
        } else if (value instanceof Date time) {
            return String.valueOf(time.getTime() / 1000);
        } else if (value instanceof List<?> list) {
            return list.stream().map(HeaderValues::text).toList().toString();
        } else if (value instanceof Map<?, ?> table) {
            Map<Object, String> texts = new LinkedHashMap<>();
            table.forEach((name, each) -> texts.put(name, text(each)));
            return texts.toString();
        }
        return String.valueOf(value);
    }
}

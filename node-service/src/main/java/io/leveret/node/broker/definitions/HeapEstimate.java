package io.leveret.node.broker.definitions;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the heap usage of names, arguments and JSON values. Equal values have equal estimates. Deterministic. */
public final class HeapEstimate {
    private static final int OBJECT_BYTES = 48;

    private HeapEstimate() {}

    /** @param value a field table or JSON value, whose depth was limited when it was parsed */
    public static long of(@Nullable Object value) {
        long bytes = OBJECT_BYTES;
        if (value instanceof String text) {
            bytes += text.chars().allMatch(item -> item <= 0xff) ? text.length() : 2L * text.length();
        } else if (value instanceof byte[] octets) {
            bytes += octets.length;
        } else if (value instanceof List<?> list) {
            for (Object item : list) {
                bytes += of(item);
            }
        } else if (value instanceof Map<?, ?> table) {
            for (Map.Entry<?, ?> entry : table.entrySet()) {
                bytes += OBJECT_BYTES + of(entry.getKey()) + of(entry.getValue());
            }
        }
        return bytes;
    }
}

package io.leveret.model.definition;

import io.leveret.model.ShortString;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values that a {@link PolicyKey} accepts.
 *
 * @param min the lowest number
 * @param max the highest number, or the maximum length of a name or pattern; {@link #UNBOUNDED} if there is none
 * @param allowsZero whether 0 is accepted although it is below {@code min}
 * @param allowedValues the only strings that are accepted, or empty if there is no such list
 */
public record PolicyValueType(Kind kind, long min, long max, boolean allowsZero, List<String> allowedValues) {
    public static final long UNBOUNDED = Long.MAX_VALUE;

    private static final Pattern INTEGER_TEXT = Pattern.compile("\\d{1,18}");
    private static final Pattern DECIMAL_TEXT = Pattern.compile("\\d{1,3}\\.\\d{1,15}");

    static final PolicyValueType BOOLEAN = range(Kind.BOOLEAN, 0, UNBOUNDED);
    static final PolicyValueType STRING = oneOf();
    static final PolicyValueType NAME = range(Kind.NAME, 0, ShortString.BYTES_MAX);
    static final PolicyValueType PATTERN = range(Kind.PATTERN, 0, 4096);
    static final PolicyValueType COUNT_OR_NODES = range(Kind.COUNT_OR_NODES, 1, UNBOUNDED);
    static final PolicyValueType DELAY = range(Kind.MILLISECONDS, 1, DelayedRetry.MAX_DELAY_MILLIS);

    public enum Kind {
        BOOLEAN,
        INTEGER,
        /** A whole number of milliseconds. Unlike an {@link #INTEGER}, it may be written as {@code 1000.0}. */
        MILLISECONDS,
        NUMBER,
        STRING,
        /** A string whose length is limited in UTF-8 bytes. */
        NAME,
        /** A regular expression. */
        PATTERN,
        /** An integer or a list of node names. {@link PolicyValidation} checks that it fits {@code ha-mode}. */
        COUNT_OR_NODES,
        /** A non-empty list of {@link #allowedValues}. */
        SUBSET
    }

    static PolicyValueType range(Kind kind, long min, long max) {
        return new PolicyValueType(kind, min, max, false, List.of());
    }

    static PolicyValueType atLeast(long min) {
        return range(Kind.INTEGER, min, UNBOUNDED);
    }

    static PolicyValueType oneOf(String... allowedValues) {
        return new PolicyValueType(Kind.STRING, 0, UNBOUNDED, false, List.of(allowedValues));
    }

    static PolicyValueType subsetOf(String... allowedValues) {
        return new PolicyValueType(Kind.SUBSET, 0, UNBOUNDED, false, List.of(allowedValues));
    }

    PolicyValueType orZero() {
        return new PolicyValueType(kind, min, max, true, allowedValues);
    }

    public boolean accepts(@Nullable Object value) {
        boolean isInteger = value instanceof Long || value instanceof Integer || value instanceof Short;
        double number = value instanceof Number given ? given.doubleValue() : Double.NaN;
        boolean isInRange = (number >= min && number <= max) || (allowsZero && number == 0);
        return switch (kind) {
            case BOOLEAN -> value instanceof Boolean;
            case INTEGER -> isInRange && isInteger;
            case MILLISECONDS -> isInRange && number == Math.rint(number);
            case NUMBER -> isInRange;
            case STRING -> value instanceof String && (allowedValues.isEmpty() || allowedValues.contains(value));
            case NAME -> value instanceof String text && ShortString.fits(text);
            case PATTERN ->
                value instanceof String text
                        && text.length() <= max
                        && BoundedPattern.validate(text).isEmpty();
            case COUNT_OR_NODES -> (isInRange && isInteger) || value instanceof List;
            case SUBSET ->
                value instanceof List<?> items
                        && !items.isEmpty()
                        && items.stream().allMatch(item -> item instanceof String && allowedValues.contains(item));
        };
    }

    /** Whether the value has the right Java type, regardless of its range. */
    boolean hasKindOf(@Nullable Object value) {
        return switch (kind) {
            case BOOLEAN -> value instanceof Boolean;
            case INTEGER, MILLISECONDS, NUMBER -> value instanceof Number;
            case STRING, NAME, PATTERN -> value instanceof String;
            case COUNT_OR_NODES -> value instanceof Number || value instanceof List;
            case SUBSET -> value instanceof List;
        };
    }

    /** Converts text to this type, and sorts a subset. Returns the value itself if it denotes no such value. */
    @Nullable
    Object parse(@Nullable Object value) {
        return switch (kind) {
            case BOOLEAN -> "true".equals(value) || "false".equals(value) ? (Object) "true".equals(value) : value;
            case INTEGER, MILLISECONDS, NUMBER -> parseNumber(value);
            case SUBSET -> parseSubset(value);
            case STRING, NAME, PATTERN, COUNT_OR_NODES -> value;
        };
    }

    private @Nullable Object parseSubset(@Nullable Object value) {
        Object items = value instanceof String text
                ? Stream.of(text.split(",", -1)).map(String::strip).toList()
                : value;
        return items instanceof List<?> list && accepts(list)
                ? allowedValues.stream().filter(list::contains).toList()
                : value;
    }

    private static @Nullable Object parseNumber(@Nullable Object value) {
        if (value instanceof String text && INTEGER_TEXT.matcher(text).matches()) {
            return Long.valueOf(text);
        } else if (value instanceof String text && DECIMAL_TEXT.matcher(text).matches()) {
            return Double.valueOf(text);
        }
        // AMQP clients encode small integers as bytes.
        return value instanceof Byte small ? (Object) small.longValue() : value;
    }

    /** Makes equal numbers of different types compare equal. */
    static Object normalize(Object value) {
        if (value instanceof Number number && !(value instanceof Long)) {
            return number.doubleValue() % 1 == 0 ? (Object) number.longValue() : (Object) number.doubleValue();
        }
        return value;
    }

    /** Describes the accepted values, as in "a number from 1 to 100". */
    public String describe() {
        String range = " from " + min + (max == UNBOUNDED ? "" : " to " + max) + (allowsZero ? ", or 0" : "");
        return switch (kind) {
            case BOOLEAN -> "true or false";
            case INTEGER -> "an integer" + range;
            case MILLISECONDS -> "a whole number of milliseconds" + range;
            case NUMBER -> "a number" + range;
            case STRING -> allowedValues.isEmpty() ? "a string" : "one of " + String.join(", ", allowedValues);
            case NAME -> "a string of up to " + max + " bytes";
            case PATTERN -> "a regular expression";
            case COUNT_OR_NODES -> "an integer" + range + ", or a list of node names";
            case SUBSET -> "a list of one or more of " + String.join(", ", allowedValues);
        };
    }
}

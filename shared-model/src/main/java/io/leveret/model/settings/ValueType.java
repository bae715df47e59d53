package io.leveret.model.settings;

import io.leveret.model.ByteSize;
import io.leveret.model.Values;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Validates and converts values according to their type in the settings catalogue. */
final class ValueType {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");
    private static final Pattern DECIMAL = Pattern.compile("[0-9]{1,9}(\\.[0-9]{1,9})?");
    private static final Pattern ADDRESS = Pattern.compile("(.+:)?([0-9]{1,5})");

    private static final long MILLIS_PER_SECOND = 1_000;

    /** Maps RabbitMQ's log levels to Leveret's. */
    private static final Map<String, String> LEVELS = Map.of(
            "debug",
            "debug",
            "info",
            "info",
            "notice",
            "info",
            "warning",
            "warn",
            "error",
            "error",
            "critical",
            "error",
            "alert",
            "error",
            "emergency",
            "error",
            "none",
            "off");

    private ValueType() {}

    /** Converts a value to Leveret's format. Throws {@link IllegalArgumentException}; the caller adds the key. */
    static String convert(String type, String value) {
        if (type.startsWith("{")) {
            List<String> allowed = List.of(type.substring(1, type.length() - 1).split(","));
            return check(allowed.contains(value), value, "is not " + String.join(" or ", allowed), value);
        }
        return switch (type) {
            case "number" -> check(NUMBER.matcher(value).matches(), value, "is not a whole number", value);
            case "limit" ->
                check(
                        NUMBER.matcher(value).matches() || value.equals("infinity"),
                        value,
                        "is neither a whole number nor infinity",
                        value);
            case "millis" -> millisToSeconds(value);
            case "decimal" ->
                check(
                        DECIMAL.matcher(value).matches(),
                        value,
                        "is not a number such as 0.4",
                        value.contains(".") ? value : value + ".0");
            case "flag" ->
                check(value.equals("true") || value.equals("false"), value, "is neither true nor false", value);
            case "size" ->
                check(
                        ByteSize.parse(value).isPresent(),
                        value,
                        "is not a size such as 1048576 or 2GB",
                        value.replaceFirst("(?i)[kmgt]$", "$0B"));
            case "port", "address" -> check(isAddress(value), value, "is not a port, or an address with a port", value);
            case "level" -> {
                String level = LEVELS.getOrDefault(value.toLowerCase(Locale.ROOT), "");
                yield check(!level.isEmpty(), value, "is not a level such as debug, info, warning or error", level);
            }
            default -> value;
        };
    }

    private static String millisToSeconds(String value) {
        check(NUMBER.matcher(value).matches(), value, "is not a number of milliseconds", value);
        return String.valueOf((Long.parseLong(value) + MILLIS_PER_SECOND - 1) / MILLIS_PER_SECOND);
    }

    private static boolean isAddress(String value) {
        var matcher = ADDRESS.matcher(value);
        if (!matcher.matches()) {
            return false;
        }
        int port = Integer.parseInt(matcher.group(2));
        return port > 0 && port <= Values.PORT_MAX;
    }

    private static String check(boolean isValid, String value, String error, String converted) {
        if (!isValid) {
            String cause = value.contains("\u00a0") ? ", because it has a no-break space" : "";
            throw new IllegalArgumentException("'" + value + "' " + error + cause);
        }
        return converted;
    }
}

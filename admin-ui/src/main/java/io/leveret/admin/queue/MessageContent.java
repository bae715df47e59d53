package io.leveret.admin.queue;

import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.model.view.TailedMessage;
import java.io.Serializable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * The properties and body of a message, formatted for display. All strings are untrusted, and templates escape them.
 *
 * @param deathHeaders the headers that dead-lettering adds
 * @param isBase64 whether the body is shown as base64
 */
public record MessageContent(
        List<Property> properties, List<Property> headers, List<Property> deathHeaders, String body, boolean isBase64)
        implements Serializable {
    private static final int MAX_ROWS = 200;
    private static final int MAX_NAME_CHARS = 300;
    private static final int MAX_VALUE_CHARS = 4_000;
    /** The end of the year 9999 in epoch seconds. A larger timestamp is probably in milliseconds. */
    private static final long MAX_TIMESTAMP = 253_402_300_799L;

    private static final Pattern DEATH_HEADER = Pattern.compile("x-death|x-(?:first|last)-death-[a-z]+");

    /** A row of a table. A nested header has a name such as {@code x-death[0].reason}. */
    public record Property(String name, String value) implements Serializable {}

    static MessageContent of(TailedMessage.Content content) {
        return of(Json.toTree(content.properties()), content.payload(), content.payloadEncoding(), content.isCut());
    }

    static MessageContent of(JsonNode json, String payload, String encoding, boolean isTruncated) {
        List<Property> properties = new ArrayList<>();
        List<Property> headers = new ArrayList<>();
        List<Property> deathHeaders = new ArrayList<>();
        json.properties().stream()
                .filter(property -> !property.getKey().equals("headers"))
                .forEach(property -> properties.add(
                        new Property(property.getKey(), describe(property.getKey(), property.getValue()))));
        json.path("headers").properties().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(header -> flatten(
                        header.getKey(),
                        header.getValue(),
                        DEATH_HEADER.matcher(header.getKey()).matches() ? deathHeaders : headers));
        boolean isBase64 = encoding.equals("base64");
        return new MessageContent(
                properties,
                headers,
                deathHeaders,
                isBase64 ? payload : JsonIndenter.indent(payload, isTruncated),
                isBase64);
    }

    private static String describe(String name, JsonNode value) {
        String text = format(value);
        long number = value.isIntegralNumber() ? value.asLong(0) : 0;
        if (name.equals("delivery_mode")) {
            return text + (number == 2 ? ", persistent" : ", transient");
        }
        return name.equals("timestamp") && number > 0 && number <= MAX_TIMESTAMP
                ? text + ", " + Formats.time(Instant.ofEpochSecond(number)) + " UTC"
                : text;
    }

    private static void flatten(String name, JsonNode value, List<Property> rows) {
        if (rows.size() >= MAX_ROWS) {
            if (rows.size() == MAX_ROWS) {
                rows.add(new Property("…", "The HTTP API shows the other headers."));
            }
        } else if (!value.isContainer() || value.isEmpty()) {
            rows.add(new Property(shorten(name, MAX_NAME_CHARS), format(value)));
        } else if (value.isObject()) {
            value.properties().forEach(field -> flatten(name + "." + field.getKey(), field.getValue(), rows));
        } else {
            for (int i = 0; i < value.size() && rows.size() <= MAX_ROWS; i++) {
                flatten(name + "[" + i + "]", value.path(i), rows);
            }
        }
    }

    private static String format(JsonNode value) {
        return shorten(value.isString() ? value.stringValue() : value.toString(), MAX_VALUE_CHARS);
    }

    static String shorten(String text, int maxChars) {
        if (text.length() <= maxChars) {
            return text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(maxChars - 1)) ? maxChars - 1 : maxChars) + "…";
    }
}

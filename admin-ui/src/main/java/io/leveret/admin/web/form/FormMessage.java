package io.leveret.admin.web.form;

import io.leveret.admin.web.text.Formats;
import io.leveret.model.ShortString;
import io.leveret.model.control.PublishRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the “Publish message” form into a publish request. Deterministic. */
public final class FormMessage {
    static final List<Property> PROPERTIES = List.of(
            new Property("content_type", "Content type", "Such as application/json"),
            new Property("content_encoding", "Content encoding", "Such as gzip"),
            new Property("reply_to", "Reply to", "The queue for the reply"),
            new Property("correlation_id", "Correlation id", "Comes back with the reply"),
            new Property("priority", "Priority", "0 to 255, for queues with priorities"),
            new Property("expiration", "Expiration", "Milliseconds that it may wait"),
            new Property("message_id", "Message id", ""),
            new Property("type", "Type", ""),
            new Property("app_id", "App id", ""),
            new Property("timestamp", "Timestamp", "Seconds since 1970"));

    private static final long MAX_PRIORITY = 255;
    private static final long MAX_EXPIRATION = 315_360_000_000L;
    /** The end of the year 9999 in epoch seconds. This limit catches timestamps entered in milliseconds. */
    private static final long MAX_TIMESTAMP = 253_402_300_799L;

    private FormMessage() {}

    /** A message property. Its form field has the same name as in the HTTP API. */
    public record Property(String name, String label, String help) {}

    /** Parses and validates the form. The message is persistent by default, and empty fields are ignored. */
    public static PublishRequest of(Map<String, String> fields, String routingKey) {
        Map<String, Object> properties = new LinkedHashMap<>();
        properties.put("delivery_mode", "1".equals(fields.get("delivery_mode")) ? 1 : 2);
        Map<String, Object> headers = FormPairs.of(fields, "headers");
        if (!headers.isEmpty()) {
            properties.put("headers", headers);
        }
        for (Property property : PROPERTIES) {
            String text = fields.getOrDefault(property.name(), "").strip();
            if (!text.isEmpty()) {
                properties.put(property.name(), parseProperty(property, text));
            }
        }
        return new PublishRequest(
                properties,
                routingKey,
                fields.getOrDefault("payload", ""),
                fields.getOrDefault("payload_encoding", "string"));
    }

    private static Object parseProperty(Property property, String text) {
        if (!ShortString.fits(text)) {
            throw new InvalidFormFieldException(
                    property.name(), property.label() + " may have " + ShortString.BYTES_MAX + " bytes at most.");
        }
        return switch (property.name()) {
            case "priority" -> parseNumber(property, text, MAX_PRIORITY);
            case "timestamp" -> parseNumber(property, text, MAX_TIMESTAMP);
            // The AMQP expiration property is a string, although it holds a number.
            case "expiration" -> Long.toString(parseNumber(property, text, MAX_EXPIRATION));
            default -> text;
        };
    }

    private static long parseNumber(Property property, String text, long max) {
        if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) > max) {
            throw new InvalidFormFieldException(
                    property.name(),
                    property.label() + " is a whole number from 0 to " + Formats.number(max) + ", not “" + text + "”.");
        }
        return Long.parseLong(text);
    }
}

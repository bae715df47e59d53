package io.leveret.node.control.resource.broker;

import io.leveret.node.control.http.ControlApiException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Reads the fields {@code until} and {@code seconds} of a request. Deterministic. */
final class EndTimeParser {
    private static final Duration MAX_LENGTH = Duration.ofDays(365);

    private EndTimeParser() {}

    /** Returns the end time, if there is one. {@code noun} names what ends, for error messages. */
    static OptionalLong parse(String noun, JsonNode body, long nowMillis) {
        if (body.hasNonNull("until") && body.hasNonNull("seconds")) {
            throw ControlApiException.badRequest("a " + noun + " has either 'until' or 'seconds'. Remove one of them");
        }
        if (body.hasNonNull("seconds")) {
            String text = body.path("seconds").asString("");
            long seconds = text.matches("[0-9]{1,9}") ? Long.parseLong(text) : 0;
            if (seconds == 0 || seconds > MAX_LENGTH.toSeconds()) {
                throw ControlApiException.badRequest("the length of a " + noun + " must be a whole number from 1 to "
                        + MAX_LENGTH.toSeconds() + " seconds. Omit it for a " + noun + " without an end");
            }
            return OptionalLong.of(nowMillis + TimeUnit.SECONDS.toMillis(seconds));
        }
        if (!body.hasNonNull("until")) {
            return OptionalLong.empty();
        }
        Instant until = parseTime(noun, body.path("until").asString(""));
        Instant now = Instant.ofEpochMilli(nowMillis);
        if (!until.isAfter(now) || until.isAfter(now.plus(MAX_LENGTH))) {
            throw ControlApiException.badRequest("the end of a " + noun + " must be within the next "
                    + MAX_LENGTH.toDays() + " days, but it is " + until + ", and the node's time is " + now);
        }
        return OptionalLong.of(until.toEpochMilli());
    }

    private static Instant parseTime(String noun, String text) {
        try {
            return text.matches("[0-9]{1,18}")
                    ? Instant.ofEpochMilli(Long.parseLong(text))
                    : OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            throw ControlApiException.badRequest("the end of a " + noun + " must be a time with an offset, such as"
                    + " 2030-01-31T18:00:00Z, or milliseconds since 1970");
        }
    }
}

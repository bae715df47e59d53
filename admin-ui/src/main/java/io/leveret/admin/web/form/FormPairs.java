package io.leveret.admin.web.form;

import io.leveret.admin.web.text.Json;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads arguments and headers from a form field: {@code key = value, key = "a, b"}, or a JSON object. Pure. */
public final class FormPairs {
    /** A key, and a value with or without quotes. No part gives characters back, so the time is linear. */
    private static final Pattern PAIR =
            Pattern.compile("\\s*+([^=,\"]++)=\\s*+(?:\"([^\"]*+)\"\\s*+|([^,\"]*+))(?:,|$)");

    private static final int QUOTED_MAX = 60;

    private FormPairs() {}

    /**
     * Without quotes, whole numbers become numbers, and true and false become Booleans. Everything else stays text.
     *
     * @throws InvalidFormFieldException if a part of the field cannot be read
     */
    public static Map<String, Object> of(Map<String, String> fields, String field) {
        String text = fields.getOrDefault(field, "").strip();
        if (text.startsWith("{")) {
            return json(text, field);
        }
        Map<String, Object> pairs = new LinkedHashMap<>();
        Matcher pair = PAIR.matcher(text);
        for (int at = 0; at < text.length(); at = pair.end()) {
            if (!pair.region(at, text.length()).lookingAt()) {
                throw new InvalidFormFieldException(
                        field,
                        "The " + field + " cannot be read from " + quoted(text.substring(at))
                                + " on. Write key = value, and put a value with a comma in double quotes.");
            }
            Object value = pair.group(2) == null ? value(pair.group(3).strip()) : pair.group(2);
            if (pairs.put(pair.group(1).strip(), value) != null) {
                throw new InvalidFormFieldException(
                        field, "The " + field + " have " + quoted(pair.group(1)) + " twice. Remove one.");
            }
        }
        return pairs;
    }

    private static Map<String, Object> json(String text, String field) {
        try {
            return Json.object(Json.text(LenientJson.read(text)));
        } catch (NotJsonException fault) {
            throw new InvalidFormFieldException(
                    field, "The " + field + " are not a JSON object: " + fault.getMessage() + ".");
        }
    }

    /** Digits that begin with 0 stay text, because a number would lose the 0. */
    private static Object value(String text) {
        if (text.matches("0|-?[1-9][0-9]{0,17}")) {
            return Long.valueOf(text);
        }
        return text.equals("true") || text.equals("false") ? (Object) Boolean.valueOf(text) : text;
    }

    private static String quoted(String text) {
        return "“" + (text.length() > QUOTED_MAX ? text.substring(0, QUOTED_MAX) + "…" : text).strip() + "”";
    }
}

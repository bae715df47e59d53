package io.leveret.admin.web.form;

import io.leveret.admin.web.text.Json;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses arguments or headers, written as {@code key = value, key = "a, b"} or as a JSON object. Deterministic. */
public final class FormPairs {
    /** Matches a key and an optionally quoted value. Possessive quantifiers keep the matching time linear. */
    private static final Pattern PAIR =
            Pattern.compile("\\s*+([^=,\"]++)=\\s*+(?:\"([^\"]*+)\"\\s*+|([^,\"]*+))(?:,|$)");

    private static final int EXCERPT_CHARS = 60;

    private FormPairs() {}

    /**
     * Parses a field, or throws {@link InvalidFormFieldException}. Unquoted integers become numbers, unquoted true and
     * false become Booleans, and all other values are strings.
     */
    public static Map<String, Object> of(Map<String, String> fields, String field) {
        String text = fields.getOrDefault(field, "").strip();
        if (text.startsWith("{")) {
            return parseJson(text, field);
        }
        Map<String, Object> pairs = new LinkedHashMap<>();
        Matcher matcher = PAIR.matcher(text);
        for (int position = 0; position < text.length(); position = matcher.end()) {
            if (!matcher.region(position, text.length()).lookingAt()) {
                throw new InvalidFormFieldException(
                        field,
                        "The " + field + " cannot be read from " + quote(text.substring(position))
                                + " on. Write key = value, and put a value with a comma in double quotes.");
            }
            Object value =
                    matcher.group(2) == null ? parseValue(matcher.group(3).strip()) : matcher.group(2);
            if (pairs.put(matcher.group(1).strip(), value) != null) {
                throw new InvalidFormFieldException(
                        field, "The " + field + " have " + quote(matcher.group(1)) + " twice. Remove one.");
            }
        }
        return pairs;
    }

    private static Map<String, Object> parseJson(String text, String field) {
        try {
            return Json.parseObject(Json.serialize(LenientJson.read(text)));
        } catch (NotJsonException e) {
            throw new InvalidFormFieldException(
                    field, "The " + field + " are not a JSON object: " + e.getMessage() + ".");
        }
    }

    /** Converts an unquoted value to a number or Boolean if possible. Digits with a leading zero stay a string. */
    private static Object parseValue(String text) {
        if (text.matches("0|-?[1-9][0-9]{0,17}")) {
            return Long.valueOf(text);
        }
        return text.equals("true") || text.equals("false") ? (Object) Boolean.valueOf(text) : text;
    }

    private static String quote(String text) {
        return "“" + (text.length() > EXCERPT_CHARS ? text.substring(0, EXCERPT_CHARS) + "…" : text).strip() + "”";
    }
}

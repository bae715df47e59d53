package io.leveret.model.json;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Adds line numbers to a node's errors about a definitions file, which it receives without layout. Deterministic. */
public final class ErrorLocator {
    private static final Pattern PLACE = Pattern.compile("^\\w+(\\[\\d+]|(?=[: ]))");
    private static final Pattern POINTER = Pattern.compile(" at /(\\w+)/(\\d+)");

    private ErrorLocator() {}

    /** Prefixes each error that names an object, such as {@code queues[3]}, with the line on which that starts. */
    public static String addLines(String errors, byte[] file) {
        try {
            Map<String, Integer> lines = LenientJson.lines(file);
            return errors.lines().map(error -> addLine(error, lines)).collect(Collectors.joining("\n"));
        } catch (NotJsonException e) {
            return errors;
        }
    }

    private static String addLine(String error, Map<String, Integer> lines) {
        Matcher place = PLACE.matcher(error);
        Matcher pointer = POINTER.matcher(error);
        Integer line = place.find() ? lines.get(place.group()) : null;
        if (line == null && pointer.find()) {
            line = lines.get(pointer.group(1) + "[" + pointer.group(2) + "]");
        }
        return line == null ? error : "line " + line + ": " + error;
    }
}

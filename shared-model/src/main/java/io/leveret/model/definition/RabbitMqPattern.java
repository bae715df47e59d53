package io.leveret.model.definition;

import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Predicts which names a pattern matches in RabbitMQ, which reads each UTF-8 byte of both as a Latin-1 character. There,
 * {@code \w} matches the first byte of a Chinese character, and {@code .} a third of it. Immutable and thread-safe.
 */
public final class RabbitMqPattern {
    private static final Pattern ESCAPE = Pattern.compile("\\\\.");

    private final boolean isAscii;
    private final @Nullable BoundedPattern byCharacter;
    private final @Nullable BoundedPattern byByte;

    public RabbitMqPattern(String expression) {
        isAscii = toLatin1(expression).equals(expression);
        byCharacter = tryCompile(expression, UnaryOperator.identity());
        byByte = tryCompile(toLatin1(expression), RabbitMqPattern::withLatin1Letters);
    }

    /** Returns whether the pattern matches in RabbitMQ. A pattern that cannot be compiled matches nothing. */
    public boolean isIn(String name) {
        String bytes = toLatin1(name);
        boolean isAllAscii = isAscii && bytes.equals(name);
        return (byByte == null || isAllAscii) ? matchesHere(name) : byByte.isIn(bytes);
    }

    /** Returns whether the pattern matches in only one of RabbitMQ and Leveret. */
    public boolean differsFor(String name) {
        return !(isAscii && toLatin1(name).equals(name)) && isIn(name) != matchesHere(name);
    }

    /** Returns whether the pattern matches in Leveret. */
    public boolean matchesHere(String name) {
        return byCharacter != null && byCharacter.isIn(name);
    }

    /** Applies Erlang's character tables, which have the letters of Latin-1, but only the whitespace of ASCII. */
    private static String withLatin1Letters(String javaSyntax) {
        return "(?U)"
                + ESCAPE.matcher(javaSyntax).replaceAll(escape -> switch (escape.group()) {
                    case "\\s" -> "[ \t-\r]";
                    case "\\S" -> "[^ \t-\r]";
                    default -> "$0";
                });
    }

    static String toLatin1(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    private static @Nullable BoundedPattern tryCompile(String expression, UnaryOperator<String> dialect) {
        try {
            return BoundedPattern.compile(expression, dialect);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}

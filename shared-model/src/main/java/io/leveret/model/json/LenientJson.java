package io.leveret.model.json;

import io.leveret.model.TextFile;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A lenient parser for hand-written JSON in request bodies, definitions files and command arguments. It parses all
 * standard JSON, and accepts the same extensions as RabbitMQ:
 *
 * <ul>
 * <li>An unknown escape keeps its backslash: {@code "^ha\."} is the five characters {@code ^ha\.}.
 * <li>Strings may be single-quoted, and may contain tabs and line breaks.
 * <li>Objects and lists may have a trailing comma.
 * <li>Java-style comments and a leading byte order mark are allowed.
 * <li>If an object has duplicate keys, the last value wins.
 * </ul>
 *
 * <p>Values are {@code Map<String, Object>} in input order, {@code List<Object>}, {@code String}, {@code Boolean},
 * null, and the smallest of {@code Integer}, {@code Long} and {@code BigInteger} that holds a whole number; other
 * numbers are {@code Double}. Keys are interned, which saves memory in large definitions files.
 *
 * <p>Jackson's lenient mode is not usable here: it drops the backslash of an unknown escape, which silently changes a
 * pattern. A preprocessor would falsify error positions.
 */
public final class LenientJson {
    /** Maximum nesting depth. Queue arguments are at level 4 of a definitions file, and AMQP allows 64 more levels. */
    public static final int DEPTH_MAX = 68;

    /** Maximum number of characters in a number, because parsing time is quadratic in the length. */
    private static final int MAX_NUMBER_LENGTH = 1000;

    /** Maximum number of characters of an unexpected token that an error message quotes. */
    private static final int MAX_QUOTED_LENGTH = 40;

    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final char REPLACEMENT = '\uFFFD';
    private static final int END = -1;

    private final String text;
    private final Map<String, String> internedKeys = new HashMap<>();
    private final int maxValues;
    private final @Nullable UnaryOperator<Object> compactor;
    private int valueCount;
    private int pos;

    /** The start positions of the top-level members and their elements, in text order. Null unless requested. */
    private @Nullable Map<Integer, String> places;

    private String section = "";

    private LenientJson(String text, int maxValues, @Nullable UnaryOperator<Object> compactor) {
        this.maxValues = maxValues;
        this.compactor = compactor;
        this.text = text;
        this.pos = contentStart();
    }

    /** Parses JSON in UTF-8 or UTF-16. */
    public static @Nullable Object read(byte[] bytes) throws NotJsonException {
        return read(bytes, Integer.MAX_VALUE, null);
    }

    /**
     * Parses JSON in UTF-8 or UTF-16 with bounded memory. A parsed value can be 30 times as large as its text.
     *
     * @param maxValues the maximum number of values in the result, including nested ones
     * @param compactor converts each element of the top-level object's lists to a compact form, which counts as one
     *     value
     */
    public static @Nullable Object read(byte[] bytes, int maxValues, @Nullable UnaryOperator<Object> compactor)
            throws NotJsonException {
        byte[] utf8 = TextFile.toUtf8(bytes);
        String text = new String(utf8, StandardCharsets.UTF_8);
        LenientJson json = new LenientJson(text, maxValues, compactor);
        // Invalid bytes were decoded as replacement characters, but valid input may contain those too.
        if (text.indexOf(REPLACEMENT) >= 0) {
            CharBuffer decoded = CharBuffer.allocate(text.length());
            if (StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(utf8), decoded, true)
                    .isError()) {
                throw json.syntaxError(decoded.position(), "a byte that is not UTF-8");
            }
        }
        return json.parseDocument();
    }

    /** Parses JSON text. */
    public static @Nullable Object read(String text) throws NotJsonException {
        return new LenientJson(text, Integer.MAX_VALUE, null).parseDocument();
    }

    /** Returns the line of each member of the top-level object, and of its elements, by a path such as {@code a[0]}. */
    static Map<String, Integer> lines(byte[] bytes) throws NotJsonException {
        String text = new String(TextFile.toUtf8(bytes), StandardCharsets.UTF_8);
        LenientJson json = new LenientJson(text, Integer.MAX_VALUE, element -> "");
        Map<Integer, String> starts = new LinkedHashMap<>();
        json.places = starts;
        json.parseDocument();
        Map<String, Integer> lines = new HashMap<>();
        int line = 1;
        int index = 0;
        for (Map.Entry<Integer, String> start : starts.entrySet()) {
            for (; index < start.getKey(); index++) {
                line += text.charAt(index) == '\n' ? 1 : 0;
            }
            lines.put(start.getValue(), line);
        }
        return lines;
    }

    private @Nullable Object parseDocument() throws NotJsonException {
        Object value = parseValue(0);
        if (peekToken() != END) {
            throw unexpected("the end of the text");
        }
        return value;
    }

    /** Parses one value. {@code depth} is the number of enclosing objects and lists. */
    private @Nullable Object parseValue(int depth) throws NotJsonException {
        int next = peekToken();
        if ((next == '{' || next == '[') && depth == DEPTH_MAX) {
            throw syntaxError(pos, "objects and lists are nested more than " + DEPTH_MAX + " deep");
        }
        if (++valueCount > maxValues) {
            throw syntaxError(pos, "there are more than " + maxValues + " values");
        }
        return switch (next) {
            case '{' -> parseObject(depth + 1);
            case '[' -> parseList(depth + 1);
            case '"', '\'' -> parseString();
            default -> next == '-' || isDigit(next) ? parseNumber() : parseLiteral();
        };
    }

    private Map<String, @Nullable Object> parseObject(int depth) throws NotJsonException {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        pos++;
        while (peekToken() != '}') {
            if (peek() != '"' && peek() != '\'') {
                throw unexpected("a name in quotes or '}'");
            }
            String name = internedKeys.computeIfAbsent(parseString(), key -> key);
            if (peekToken() != ':') {
                throw unexpected("':'");
            }
            pos++;
            if (places != null && depth == 1) {
                section = name;
                places.put(pos, name);
            }
            members.put(name, parseValue(depth));
            skipSeparator('}');
        }
        pos++;
        return members;
    }

    private List<@Nullable Object> parseList(int depth) throws NotJsonException {
        List<@Nullable Object> elements = new ArrayList<>();
        pos++;
        while (peekToken() != ']') {
            if (places != null && depth == 2) {
                places.put(pos, section + "[" + elements.size() + "]");
            }
            int countBefore = valueCount;
            Object element = parseValue(depth);
            if (compactor != null && element != null && depth == 2) {
                element = compactor.apply(element);
                valueCount = countBefore + 1;
            }
            elements.add(element);
            skipSeparator(']');
        }
        pos++;
        return elements;
    }

    /** Skips the comma after an element, or checks that the closing bracket follows without consuming it. */
    private void skipSeparator(char end) throws NotJsonException {
        int next = peekToken();
        if (next == ',') {
            pos++;
        } else if (next != end) {
            throw unexpected("',' or '" + end + "'");
        }
    }

    private String parseString() throws NotJsonException {
        int start = pos++;
        char quote = text.charAt(start);
        String plain = readUnescaped(start);
        if (peek() == quote) {
            pos++;
            return plain;
        }
        StringBuilder unescaped = new StringBuilder(plain);
        while (peek() != quote) {
            pos++;
            unescape(unescaped);
            unescaped.append(readUnescaped(start));
        }
        pos++;
        return unescaped.toString();
    }

    /** Reads a string's characters up to the next backslash or the closing quote. */
    private String readUnescaped(int start) throws NotJsonException {
        char quote = text.charAt(start);
        int runStart = pos;
        while (peek() != quote && peek() != '\\') {
            if (peek() == END) {
                throw syntaxError(start, "a string without its closing " + quote);
            }
            pos++;
        }
        return text.substring(runStart, pos);
    }

    /** Decodes the escape after a backslash. An unknown escape is not consumed, so it is kept as literal text. */
    private void unescape(StringBuilder out) {
        int escaped = peek();
        switch (escaped) {
            case '"', '\'', '\\', '/' -> out.append((char) escaped);
            case 'b' -> out.append('\b');
            case 'f' -> out.append('\f');
            case 'n' -> out.append('\n');
            case 'r' -> out.append('\r');
            case 't' -> out.append('\t');
            default -> {
                if (escaped != 'u' || codeUnitAt(pos) < 0) {
                    out.append('\\');
                    return;
                }
                unescapeUnicode(out);
                return;
            }
        }
        pos++;
    }

    /** Decodes a Unicode escape. As in RabbitMQ, a lone surrogate is replaced, because UTF-8 cannot encode it. */
    private void unescapeUnicode(StringBuilder out) {
        char unit = (char) codeUnitAt(pos);
        pos += 5;
        if (!Character.isSurrogate(unit)) {
            out.append(unit);
            return;
        }
        int low = peek() == '\\' ? codeUnitAt(pos + 1) : -1;
        if (Character.isHighSurrogate(unit) && low >= 0 && Character.isLowSurrogate((char) low)) {
            out.append(unit).append((char) low);
            pos += 6;
        } else {
            out.append(REPLACEMENT);
        }
    }

    /** Returns the value of an escape such as {@code u0041} at the index, or -1 if there is none. */
    private int codeUnitAt(int index) {
        if (index + 5 > text.length() || text.charAt(index) != 'u') {
            return -1;
        }
        for (int i = index + 1; i < index + 5; i++) {
            if (!HexFormat.isHexDigit(text.charAt(i))) {
                return -1;
            }
        }
        return HexFormat.fromHexDigits(text, index + 1, index + 5);
    }

    private Object parseNumber() throws NotJsonException {
        int start = pos;
        if (peek() == '-') {
            pos++;
        }
        if (peek() == '0') {
            pos++;
        } else {
            skipDigits();
        }
        int integerEnd = pos;
        if (peek() == '.') {
            pos++;
            skipDigits();
        }
        if (peek() == 'e' || peek() == 'E') {
            pos++;
            if (peek() == '+' || peek() == '-') {
                pos++;
            }
            skipDigits();
        }
        if (pos - start > MAX_NUMBER_LENGTH) {
            throw syntaxError(start, "a number of more than " + MAX_NUMBER_LENGTH + " characters");
        }
        String number = text.substring(start, pos);
        if (pos == integerEnd) {
            return narrow(new BigInteger(number));
        }
        Double value = Double.valueOf(number);
        if (value.isInfinite()) {
            throw syntaxError(start, "a number that is too large");
        }
        return value;
    }

    private static Object narrow(BigInteger number) {
        if (number.bitLength() < Integer.SIZE) {
            return number.intValue();
        }
        return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
    }

    private void skipDigits() throws NotJsonException {
        if (!isDigit(peek())) {
            throw unexpected("a digit");
        }
        while (isDigit(peek())) {
            pos++;
        }
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private @Nullable Object parseLiteral() throws NotJsonException {
        int start = pos;
        while (pos < text.length() && Character.isLetterOrDigit(text.charAt(pos))) {
            pos++;
        }
        String token = text.substring(start, pos);
        switch (token) {
            case "true":
                return true;
            case "false":
                return false;
            case "null":
                return null;
            case "":
                throw unexpected("a value");
            default:
                throw syntaxError(start, "unexpected " + quote(token) + ", expected a value; a text needs quotes");
        }
    }

    /** Returns the current character without consuming it, or {@link #END}. */
    private int peek() {
        return pos < text.length() ? text.charAt(pos) : END;
    }

    /** Skips whitespace and comments, and returns the next character or {@link #END}. */
    private int peekToken() throws NotJsonException {
        while (true) {
            int next = peek();
            if (next == '/') {
                skipComment();
            } else if (next == ' ' || next == '\n' || next == '\r' || next == '\t') {
                pos++;
            } else {
                return next;
            }
        }
    }

    private void skipComment() throws NotJsonException {
        if (text.startsWith("//", pos)) {
            int end = text.indexOf('\n', pos);
            pos = end < 0 ? text.length() : end;
        } else if (text.startsWith("/*", pos)) {
            int end = text.indexOf("*/", pos + 2);
            if (end < 0) {
                throw syntaxError(pos, "a comment without its closing */");
            }
            pos = end + 2;
        } else {
            throw unexpected("a comment after '/'");
        }
    }

    private NotJsonException unexpected(String expected) {
        String found = "end of the text";
        if (pos < text.length()) {
            int c = text.codePointAt(pos);
            boolean isVisible = c > ' ' && !Character.isISOControl(c) && !Character.isSpaceChar(c);
            found = isVisible ? "'" + Character.toString(c) + "'" : String.format("U+%04X", c);
        }
        return syntaxError(pos, "unexpected " + found + ", expected " + expected);
    }

    private static String quote(String token) {
        return "'" + (token.length() > MAX_QUOTED_LENGTH ? token.substring(0, MAX_QUOTED_LENGTH) + "…" : token) + "'";
    }

    private NotJsonException syntaxError(int index, String message) {
        int line = 1;
        int lineStart = contentStart();
        for (int end = text.indexOf('\n'); end >= 0 && end < index; end = text.indexOf('\n', lineStart)) {
            line++;
            lineStart = end + 1;
        }
        int column = text.codePointCount(lineStart, index) + 1;
        return new NotJsonException("line " + line + ", column " + column + ": " + message);
    }

    private int contentStart() {
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? 1 : 0;
    }
}

package io.leveret.model.json;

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
 * Reads JSON as people write it: request bodies, definitions files, arguments of commands. The parser reads every valid
 * JSON text as the standard says, and accepts what RabbitMQ accepts beyond it:
 *
 * <ul>
 *   <li>An unknown escape keeps its backslash: {@code "^ha\."} is the five characters {@code ^ha\.}.
 *   <li>Strings may have single quotes, and tabs and line breaks in them.
 *   <li>A comma may follow the last member of an object or a list.
 *   <li>Comments have the forms of Java. A byte order mark may come first.
 *   <li>When an object has the same name twice, the last value counts.
 * </ul>
 *
 * <p>Values are {@code Map<String, Object>} in the order of the text, {@code List<Object>}, {@code String}, {@code
 * Boolean}, null, and the smallest of {@code Integer}, {@code Long} and {@code BigInteger} that holds a whole number;
 * other numbers are {@code Double}. Equal names share one string, which saves memory in large definitions files.
 *
 * <p>Jackson's lenient mode is no alternative: it drops the backslash of an unknown escape, which silently changes a
 * pattern.
 */
public final class LenientJson {
    /**
     * How many objects and lists may be inside each other. The arguments of a queue are the fourth level of a definitions
     * file, and AMQP allows 64 further ones in them.
     */
    public static final int DEPTH_MAX = 68;

    /** In characters. The time to read a number grows with the square of its length. */
    private static final int NUMBER_LENGTH_MAX = 1000;

    /** How many characters of an unexpected word an error message quotes. */
    private static final int QUOTED_LENGTH_MAX = 40;

    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final char REPLACEMENT = '\uFFFD';
    private static final int END = -1;

    private final String text;
    private final Map<String, String> names = new HashMap<>();
    private final int valuesMax;
    private final @Nullable UnaryOperator<Object> packing;
    private int values;
    private int at;

    private LenientJson(String text, int valuesMax, @Nullable UnaryOperator<Object> packing) {
        this.valuesMax = valuesMax;
        this.packing = packing;
        this.text = text;
        this.at = start();
    }

    /** The value of a text in UTF-8. */
    public static @Nullable Object read(byte[] utf8) throws NotJsonException {
        return read(utf8, Integer.MAX_VALUE, null);
    }

    /**
     * The value of a text in UTF-8, in bounded memory. A value can take 30 times as much memory as its text.
     *
     * @param valuesMax how many values the result may have, with all inner ones
     * @param packing replaces each element of the lists in the outermost object by a smaller form, which counts as one value
     */
    public static @Nullable Object read(byte[] utf8, int valuesMax, @Nullable UnaryOperator<Object> packing)
            throws NotJsonException {
        String text = new String(utf8, StandardCharsets.UTF_8);
        LenientJson json = new LenientJson(text, valuesMax, packing);
        // Invalid bytes became replacement characters, but the text may also contain such characters itself.
        if (text.indexOf(REPLACEMENT) >= 0) {
            CharBuffer valid = CharBuffer.allocate(text.length());
            if (StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(utf8), valid, true)
                    .isError()) {
                throw json.fault(valid.position(), "a byte that is not UTF-8");
            }
        }
        return json.document();
    }

    /** The value of a text. */
    public static @Nullable Object read(String text) throws NotJsonException {
        return new LenientJson(text, Integer.MAX_VALUE, null).document();
    }

    private @Nullable Object document() throws NotJsonException {
        Object value = value(0);
        if (next() != END) {
            throw unexpected("the end of the text");
        }
        return value;
    }

    /** @param depth how many objects and lists are open */
    private @Nullable Object value(int depth) throws NotJsonException {
        int next = next();
        if ((next == '{' || next == '[') && depth == DEPTH_MAX) {
            throw fault(at, "objects and lists are nested more than " + DEPTH_MAX + " deep");
        }
        if (++values > valuesMax) {
            throw fault(at, "there are more than " + valuesMax + " values");
        }
        return switch (next) {
            case '{' -> object(depth + 1);
            case '[' -> list(depth + 1);
            case '"', '\'' -> string();
            default -> next == '-' || isDigit(next) ? number() : word();
        };
    }

    private Map<String, @Nullable Object> object(int depth) throws NotJsonException {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        at++;
        while (next() != '}') {
            if (peek() != '"' && peek() != '\'') {
                throw unexpected("a name in quotes or '}'");
            }
            String name = names.computeIfAbsent(string(), first -> first);
            if (next() != ':') {
                throw unexpected("':'");
            }
            at++;
            members.put(name, value(depth));
            separator('}');
        }
        at++;
        return members;
    }

    private List<@Nullable Object> list(int depth) throws NotJsonException {
        List<@Nullable Object> elements = new ArrayList<>();
        at++;
        while (next() != ']') {
            int before = values;
            Object element = value(depth);
            if (packing != null && element != null && depth == 2) {
                element = packing.apply(element);
                values = before + 1;
            }
            elements.add(element);
            separator(']');
        }
        at++;
        return elements;
    }

    /** Skips a comma. The closing bracket is left for the caller. */
    private void separator(char end) throws NotJsonException {
        int next = next();
        if (next == ',') {
            at++;
        } else if (next != end) {
            throw unexpected("',' or '" + end + "'");
        }
    }

    private String string() throws NotJsonException {
        int start = at++;
        char quote = text.charAt(start);
        String plain = plainCharacters(start);
        if (peek() == quote) {
            at++;
            return plain;
        }
        StringBuilder unescaped = new StringBuilder(plain);
        while (peek() != quote) {
            at++;
            unescape(unescaped);
            unescaped.append(plainCharacters(start));
        }
        at++;
        return unescaped.toString();
    }

    /** The characters of a string up to the next backslash or the closing quote. */
    private String plainCharacters(int start) throws NotJsonException {
        char quote = text.charAt(start);
        int first = at;
        while (peek() != quote && peek() != '\\') {
            if (peek() == END) {
                throw fault(start, "a string without its closing " + quote);
            }
            at++;
        }
        return text.substring(first, at);
    }

    /**
     * Reads the characters after a backslash. After an unknown escape it consumes none of them: they are ordinary
     * characters.
     */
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
                if (escaped != 'u' || codeUnit(at) < 0) {
                    out.append('\\');
                    return;
                }
                unescapeUnicode(out);
                return;
            }
        }
        at++;
    }

    /** Replaces half of a surrogate pair, as RabbitMQ does, because UTF-8 cannot encode it. */
    private void unescapeUnicode(StringBuilder out) {
        char unit = (char) codeUnit(at);
        at += 5;
        if (!Character.isSurrogate(unit)) {
            out.append(unit);
            return;
        }
        int low = peek() == '\\' ? codeUnit(at + 1) : -1;
        if (Character.isHighSurrogate(unit) && low >= 0 && Character.isLowSurrogate((char) low)) {
            out.append(unit).append((char) low);
            at += 6;
        } else {
            out.append(REPLACEMENT);
        }
    }

    /** The value of an escape like {@code u0041} at this index, or -1 if there is none. */
    private int codeUnit(int index) {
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

    private Object number() throws NotJsonException {
        int start = at;
        if (peek() == '-') {
            at++;
        }
        if (peek() == '0') {
            at++;
        } else {
            digits();
        }
        int whole = at;
        if (peek() == '.') {
            at++;
            digits();
        }
        if (peek() == 'e' || peek() == 'E') {
            at++;
            if (peek() == '+' || peek() == '-') {
                at++;
            }
            digits();
        }
        if (at - start > NUMBER_LENGTH_MAX) {
            throw fault(start, "a number of more than " + NUMBER_LENGTH_MAX + " characters");
        }
        String number = text.substring(start, at);
        if (at == whole) {
            return whole(new BigInteger(number));
        }
        Double value = Double.valueOf(number);
        if (value.isInfinite()) {
            throw fault(start, "a number that is too large");
        }
        return value;
    }

    private static Object whole(BigInteger number) {
        if (number.bitLength() < Integer.SIZE) {
            return number.intValue();
        }
        return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
    }

    private void digits() throws NotJsonException {
        if (!isDigit(peek())) {
            throw unexpected("a digit");
        }
        while (isDigit(peek())) {
            at++;
        }
    }

    private static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }

    private @Nullable Object word() throws NotJsonException {
        int start = at;
        while (at < text.length() && Character.isLetterOrDigit(text.charAt(at))) {
            at++;
        }
        String word = text.substring(start, at);
        switch (word) {
            case "true":
                return true;
            case "false":
                return false;
            case "null":
                return null;
            case "":
                throw unexpected("a value");
            default:
                throw fault(start, "unexpected " + quoted(word) + ", expected a value; a text needs quotes");
        }
    }

    /** The character here, or {@link #END}. */
    private int peek() {
        return at < text.length() ? text.charAt(at) : END;
    }

    /** Skips white space and comments; the character after them, or {@link #END}. */
    private int next() throws NotJsonException {
        while (true) {
            int next = peek();
            if (next == '/') {
                skipComment();
            } else if (next == ' ' || next == '\n' || next == '\r' || next == '\t') {
                at++;
            } else {
                return next;
            }
        }
    }

    private void skipComment() throws NotJsonException {
        if (text.startsWith("//", at)) {
            int end = text.indexOf('\n', at);
            at = end < 0 ? text.length() : end;
        } else if (text.startsWith("/*", at)) {
            int end = text.indexOf("*/", at + 2);
            if (end < 0) {
                throw fault(at, "a comment without its closing */");
            }
            at = end + 2;
        } else {
            throw unexpected("a comment after '/'");
        }
    }

    private NotJsonException unexpected(String expected) {
        String found = "end of the text";
        if (at < text.length()) {
            int character = text.codePointAt(at);
            boolean isVisible =
                    character > ' ' && !Character.isISOControl(character) && !Character.isSpaceChar(character);
            found = isVisible ? "'" + Character.toString(character) + "'" : String.format("U+%04X", character);
        }
        return fault(at, "unexpected " + found + ", expected " + expected);
    }

    private static String quoted(String word) {
        return "'" + (word.length() > QUOTED_LENGTH_MAX ? word.substring(0, QUOTED_LENGTH_MAX) + "…" : word) + "'";
    }

    private NotJsonException fault(int index, String what) {
        int line = 1;
        int lineStart = start();
        for (int end = text.indexOf('\n'); end >= 0 && end < index; end = text.indexOf('\n', lineStart)) {
            line++;
            lineStart = end + 1;
        }
        int column = text.codePointCount(lineStart, index) + 1;
        return new NotJsonException("line " + line + ", column " + column + ": " + what);
    }

    private int start() {
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? 1 : 0;
    }
}

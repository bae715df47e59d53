package io.leveret.model.problem;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What to do about a problem.
 *
 * @param text one or more sentences, of which the first is enough to act on
 * @param command a shell command that carries out the step, with all names quoted; absent if there is none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NextStep(String text, @Nullable String command) {
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");

    public static NextStep of(String text) {
        return new NextStep(text, null);
    }

    /** Returns a step with the command {@code leveretctl ARGUMENTS}. */
    public static NextStep run(String text, String... arguments) {
        return run(text, List.of(arguments));
    }

    /** Returns a step with the command {@code leveretctl VERB [-p VHOST] ARGUMENTS}. */
    public static NextStep runIn(String text, String vhost, String verb, String... arguments) {
        List<String> words = new ArrayList<>(vhost.equals("/") ? List.of(verb) : List.of(verb, "-p", vhost));
        words.addAll(List.of(arguments));
        return run(text, words);
    }

    /** Returns a step with the command {@code leveretctl VERB [-p VHOST] OPTIONS NAME}, whatever the name starts with. */
    public static NextStep runOn(String text, String vhost, String name, String verb, String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(name.startsWith("-") ? List.of("--", name) : List.of(name));
        return runIn(text, vhost, verb, words.toArray(String[]::new));
    }

    private static NextStep run(String text, List<String> words) {
        return new NextStep(
                text, words.stream().map(NextStep::quote).collect(Collectors.joining(" ", "leveretctl ", "")));
    }

    /** Quotes a word for a shell. The result has no control characters, so it is safe to print and to paste. */
    public static String quote(String word) {
        if (PLAIN_WORD.matcher(word).matches()) {
            return word;
        }
        if (word.codePoints().noneMatch(NextStep::isInvisible)) {
            return "'" + word.replace("'", "'\\''") + "'";
        }
        StringBuilder quoted = new StringBuilder("$'");
        for (byte b : word.getBytes(StandardCharsets.UTF_8)) {
            boolean isPlain = b >= ' ' && b <= '~' && b != '\'' && b != '\\';
            quoted.append(isPlain ? String.valueOf((char) b) : String.format("\\%03o", b & 0xff));
        }
        return quoted.append('\'').toString();
    }

    private static boolean isInvisible(int codePoint) {
        return Character.isISOControl(codePoint) || Character.getType(codePoint) == Character.FORMAT;
    }
}

package io.leveret.ctl;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses a command line into the command, its options and its arguments. Options may be anywhere before {@code --}, as
 * {@code --vhost a}, {@code --vhost=a}, {@code -p a} or {@code -qpa}. A negative number is an argument.
 */
final class CommandLineParser {
    /** In the notation of {@link Verb#options}. */
    private static final List<String> GENERAL = List.of(
            "--node|-n=",
            "--vhost|-p=",
            "--timeout|-t=",
            "--quiet|-q",
            "--silent|-s",
            "--longnames|-l",
            "--help|-?|-h",
            "--formatter=",
            "--no-table-headers",
            "--table-headers",
            "--dry-run",
            "--printer=",
            "--erlang-cookie=");

    private final Map<String, Option> known;
    private final boolean isLenient;
    private final Deque<String> rest;
    private final Parts parts = new Parts(new ArrayList<>(), new LinkedHashMap<>());

    private CommandLineParser(List<String> own, String[] arguments) {
        known = options(own);
        isLenient = own.contains(Verb.ANY_OPTION);
        rest = new ArrayDeque<>(List.of(arguments));
    }

    /** The parts of a command line; options by long name. */
    record Parts(List<String> words, Map<String, String> options) {}

    /** @param name the long name, without dashes */
    record Option(String name, boolean hasValue) {}

    /** Finds the name of the command. Options that are not known yet are ignored. */
    static String verb(String[] arguments) {
        List<String> words = new CommandLineParser(List.of(Verb.ANY_OPTION), arguments)
                .read()
                .words();
        return words.isEmpty() ? "" : words.get(0);
    }

    /** Parses the command line of a known command. */
    static Parts parse(Verb verb, String[] arguments) {
        Parts parts = new CommandLineParser(verb.options(), arguments).read();
        int count = parts.words().size() - 1;
        checkNumber(parts.options(), "priority");
        checkNumber(parts.options(), "timeout");
        if (parts.options().containsKey("help")) {
            return parts;
        }
        if (count < verb.argumentsMin()) {
            throw new UsageFailure("Error (argument validation): not enough arguments.");
        }
        if (count > verb.argumentsMax()) {
            throw new UsageFailure("Error (argument validation): too many arguments.");
        }
        return new Parts(parts.words().subList(1, count + 1), parts.options());
    }

    /** The general options and those of a command, by each of their spellings. */
    static Map<String, Option> options(List<String> own) {
        List<String> all = new ArrayList<>(GENERAL);
        all.addAll(own);
        all.remove(Verb.ANY_OPTION);
        Map<String, Option> options = new HashMap<>();
        for (String each : all) {
            String[] spellings = each.replace("=", "").split("\\|");
            for (String spelling : spellings) {
                options.put(spelling, new Option(spellings[0].substring(2), each.endsWith("=")));
            }
        }
        return options;
    }

    private Parts read() {
        while (!rest.isEmpty()) {
            String word = rest.pop();
            if (word.equals("--")) {
                parts.words().addAll(rest);
                rest.clear();
            } else if (word.startsWith("--")) {
                String[] pair = word.split("=", 2);
                option(pair[0], pair.length == 2 ? pair[1] : null);
            } else if (word.length() > 1 && word.charAt(0) == '-' && !Character.isDigit(word.charAt(1))) {
                letters(word);
            } else {
                parts.words().add(word);
            }
        }
        return parts;
    }

    /** Switches may share a dash. The first other letter ends them, and the rest of the word is its value. */
    private void letters(String word) {
        String first = word.substring(0, 2);
        String more = word.substring(2);
        Option option = known.get(first);
        if (option == null || more.isEmpty()) {
            option(word, null);
        } else if (option.hasValue()) {
            option(first, more.startsWith("=") ? more.substring(1) : more);
        } else {
            option(first, null);
            letters("-" + more);
        }
    }

    private void option(String spelling, @Nullable String attached) {
        Option option = known.get(spelling);
        if (option == null) {
            refuse(spelling);
        } else if (!option.hasValue()) {
            if (attached == null || attached.equals("true")) {
                parts.options().put(option.name(), "");
            } else if (!attached.equals("false")) {
                refuse(spelling);
            }
        } else if (attached != null) {
            parts.options().put(option.name(), attached);
        } else if (rest.isEmpty() || known.containsKey(rest.peek())) {
            refuse(spelling);
        } else {
            parts.options().put(option.name(), rest.pop());
        }
    }

    private void refuse(String option) {
        if (!isLenient) {
            throw invalid(option, "");
        }
    }

    private static void checkNumber(Map<String, String> options, String name) {
        String value = options.get(name);
        if (value != null && !value.matches("-?[0-9]{1,9}")) {
            throw invalid("--" + name, value);
        }
    }

    private static UsageFailure invalid(String option, String value) {
        return new UsageFailure(
                "Error (argument validation): Invalid options for this command:\n" + option + " : " + value);
    }
}

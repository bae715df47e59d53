package io.leveret.ctl.command;

import io.leveret.ctl.client.UsageFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/**
 * Parses a command line into the command, its options and its arguments. Options may be anywhere before {@code --}, as
 * {@code --vhost a}, {@code --vhost=a}, {@code -p a} or {@code -qpa}. A negative number is an argument.
 */
public final class CommandLineParser {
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

    static {
        // All values are texts. Picocli would load converters for many types, and look for Groovy, at each start.
        System.setProperty("picocli.converters.excludes", ".*");
        System.setProperty("picocli.disable.closures", "true");
    }

    private CommandLineParser() {}

    /** The parts of a command line; options by long name. */
    public record Parts(List<String> words, Map<String, String> options) {}

    /** @param name the long name, without dashes */
    public record Option(String name, boolean hasValue) {}

    /** Finds the name of the command. Options that are not known yet are ignored. */
    public static String verb(String[] arguments) {
        List<String> words = read(List.of(Verb.ANY_OPTION), arguments).words();
        return words.isEmpty() ? "" : words.get(0);
    }

    /** Parses the command line of a known command. */
    public static Parts parse(Verb verb, String[] arguments) {
        Parts parts = read(verb.options(), arguments);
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
    public static Map<String, Option> options(List<String> own) {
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

    private static Parts read(List<String> own, String[] arguments) {
        if (Stream.of(arguments).noneMatch(each -> each.startsWith("-"))) {
            return new Parts(List.of(arguments), new LinkedHashMap<>());
        }
        Map<String, Option> known = options(own);
        CommandLine line = new CommandLine(command(known))
                .setUnmatchedArgumentsAllowed(true)
                .setOverwrittenOptionsAllowed(true)
                .setTrimQuotes(false)
                .setExpandAtFiles(false);
        try {
            ParseResult result = line.parseArgs(arguments);
            if (!result.unmatched().isEmpty() && !own.contains(Verb.ANY_OPTION)) {
                throw invalid(result.unmatched().get(0), "");
            }
            Map<String, String> options = new LinkedHashMap<>();
            for (OptionSpec each : result.matchedOptions()) {
                Option option = Objects.requireNonNull(known.get(each.longestName()));
                Object value = each.getValue();
                if (!Boolean.FALSE.equals(value)) {
                    options.put(option.name(), option.hasValue() ? String.valueOf(value) : "");
                }
            }
            return new Parts(
                    result.matchedPositionalsSet().stream()
                            .flatMap(each -> each.originalStringValues().stream())
                            .toList(),
                    options);
        } catch (CommandLine.ParameterException e) {
            throw new UsageFailure("Error (argument validation): " + e.getMessage());
        }
    }

    private static CommandSpec command(Map<String, Option> options) {
        CommandSpec command = CommandSpec.create().interpolateVariables(false);
        options.forEach((spelling, option) -> command.addOption(OptionSpec.builder(spelling)
                .type(option.hasValue() ? String.class : boolean.class)
                .build()));
        return command.addPositional(PositionalParamSpec.builder()
                .arity("0..*")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .build());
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

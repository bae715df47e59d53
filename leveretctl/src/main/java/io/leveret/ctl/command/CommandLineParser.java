package io.leveret.ctl.command;

import io.leveret.ctl.client.UsageException;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/**
 * Parses a command line into the command, its options and its arguments. Options may be anywhere before {@code --}, as
 * {@code --vhost a}, {@code --vhost=a}, {@code -p a} or {@code -qpa}. A negative number is an argument. {@code --no-} before the name of a flag turns it off.
 */
public final class CommandLineParser {
    /** The options that every command accepts, as in rabbitmqctl. A command may override them by name. */
    static final List<Option> GENERAL_OPTIONS = List.of(
            Option.flag("--help", "Displays the help of the command")
                    .withAlias("-?")
                    .withAlias("-h"),
            Option.withValue("--node", "<node>", "The node to connect to").withAlias("-n"),
            Option.withValue("--timeout", "<seconds>", "The timeout of the operation; a negative value means none")
                    .withAlias("-t"),
            Option.flag("--quiet", "Suppresses informational messages and warnings about options")
                    .withAlias("-q"),
            Option.flag("--silent", "As --quiet, and suppresses the table header")
                    .withAlias("-s"),
            Option.withValue("--formatter", "<formatter>", "table (default), json, json_stream, csv or pretty_table"),
            Option.flag("--no-table-headers", "Suppresses the table header"),
            Option.flag("--table-headers", "Prints the table header (default)"),
            Option.flag("--longnames", "Not needed: long node names always work")
                    .withAlias("-l"),
            Option.flag("--dry-run", "Checks the command line, and does not run the command"),
            Option.ignored("--vhost", "<vhost>").withAlias("-p"),
            Option.ignored("--printer", "<printer>"),
            Option.withValue(
                    "--erlang-cookie", "<cookie>", "The cookie of the cluster, in place of the configured secret"));

    /** rabbitmqctl options that mostly concern its installation paths. Accepted and ignored, but not in the help. */
    private static final List<Option> UNLISTED_OPTIONS = List.of(
            Option.ignored("--rabbitmq-home", "<directory>"),
            Option.ignored("--data-dir", "<directory>"),
            Option.ignored("--mnesia-dir", "<directory>"),
            Option.ignored("--plugins-dir", "<directory>"),
            Option.ignored("--enabled-plugins-file", "<file>"),
            Option.ignored("--aliases-file", "<file>"),
            Option.ignored("--script-name", "<name>"),
            Option.ignored("--file", "<file>"),
            Option.ignored("--print-stacktrace", ""));

    static {
        // All values are strings. Stop picocli from loading type converters and probing for Groovy on every start.
        System.setProperty("picocli.converters.excludes", ".*");
        System.setProperty("picocli.disable.closures", "true");
    }

    private CommandLineParser() {}

    /** The positional arguments and the options of a command line. Options are keyed by long name. */
    public record ParsedArgs(List<String> positionals, Map<String, String> options) {}

    /** Returns the name of the command. Unrecognised options are ignored at this stage. */
    public static String findVerbName(String[] args) {
        List<String> positionals = parseWith(
                        Stream.concat(GENERAL_OPTIONS.stream(), UNLISTED_OPTIONS.stream())
                                .toList(),
                        true,
                        args)
                .positionals();
        return positionals.isEmpty() ? "" : positionals.get(0);
    }

    /** Parses the command line of a known command. */
    public static ParsedArgs parse(Verb verb, String[] args) {
        // Accept any option for an unsupported command, so that the user sees why the command is unsupported.
        ParsedArgs parsed = parseWith(acceptedOptions(verb), verb.group() == Group.UNSUPPORTED, args);
        int count = parsed.positionals().size() - 1;
        checkNumber(parsed.options(), "priority");
        checkNumber(parsed.options(), "timeout");
        parsed.options().computeIfPresent("formatter", (name, value) -> value.toLowerCase(Locale.ROOT));
        if (parsed.options().containsKey("help")) {
            return parsed;
        }
        if (count < verb.arguments().min()) {
            throw new UsageException("Error (argument validation): not enough arguments.");
        }
        if (count > verb.arguments().max()) {
            throw new UsageException(
                    "Error (argument validation): too many arguments." + QuoteHint.of(String.join(" ", args)));
        }
        return new ParsedArgs(parsed.positionals().subList(1, count + 1), parsed.options());
    }

    /** Returns the options listed in a command's help, or only the general options if {@code verb} is null. */
    public static List<Option> listedOptions(@Nullable Verb verb) {
        return verb == null
                ? GENERAL_OPTIONS
                : Stream.concat(verb.options().stream(), generalOptions(verb).stream())
                        .toList();
    }

    /** Returns the general options that the command does not override. */
    static List<Option> generalOptions(Verb verb) {
        return notOverridden(GENERAL_OPTIONS, verb);
    }

    /** Returns all options that the command accepts, including those that its help omits. */
    public static List<Option> acceptedOptions(Verb verb) {
        return Stream.concat(listedOptions(verb).stream(), notOverridden(UNLISTED_OPTIONS, verb).stream())
                .toList();
    }

    private static List<Option> notOverridden(List<Option> general, Verb verb) {
        Set<String> overridden = verb.options().stream().map(Option::name).collect(Collectors.toSet());
        return general.stream()
                .filter(option -> !overridden.contains(option.name()))
                .toList();
    }

    static CommandSpec commandSpec(List<Option> options) {
        CommandSpec command = CommandSpec.create().interpolateVariables(false);
        options.forEach(option -> command.addOption(option.spec()));
        return command;
    }

    private static ParsedArgs parseWith(List<Option> known, boolean allowUnknown, String[] args) {
        if (Stream.of(args).noneMatch(arg -> arg.startsWith("-"))) {
            return new ParsedArgs(List.of(args), new LinkedHashMap<>());
        }
        PositionalParamSpec positionals = PositionalParamSpec.builder()
                .arity("0..*")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .build();
        CommandLine line = new CommandLine(commandSpec(known).addPositional(positionals))
                .setUnmatchedArgumentsAllowed(true)
                .setOverwrittenOptionsAllowed(true)
                .setTrimQuotes(false)
                .setExpandAtFiles(false);
        try {
            ParseResult result = line.parseArgs(args);
            Map<String, String> options = new LinkedHashMap<>();
            for (OptionSpec arg : result.matchedOptions()) {

                Object value = arg.getValue();
                if (!Boolean.FALSE.equals(value)) {
                    options.put(arg.longestName().substring(2), value instanceof String text ? text : "");
                }
            }
            for (String unmatched : result.unmatched()) {
                if (known.stream()
                        .anyMatch(option -> !option.hasValue() && unmatched.equals("--no-" + option.name()))) {
                    options.remove(unmatched.substring("--no-".length()));
                } else if (!allowUnknown) {
                    throw invalidOption(unmatched, "");
                }
            }
            return new ParsedArgs(
                    result.matchedPositionalsSet().stream()
                            .flatMap(arg -> arg.originalStringValues().stream())
                            .toList(),
                    options);
        } catch (CommandLine.ParameterException e) {
            throw new UsageException("Error (argument validation): " + e.getMessage());
        }
    }

    private static void checkNumber(Map<String, String> options, String name) {
        String value = options.get(name);
        if (value != null && !(value.matches("[-+]?[0-9]{1,10}") && new BigInteger(value).bitLength() < Integer.SIZE)) {
            throw invalidOption("--" + name, value);
        }
    }

    private static UsageException invalidOption(String option, String value) {
        return new UsageException(
                "Error (argument validation): Invalid options for this command:\n" + option + " : " + value);
    }
}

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
    /** As in rabbitmqctl, every command accepts these. A verb's own option of the same name replaces one. */
    static final List<Option> GENERAL = List.of(
            Option.flag("--help", "Displays the help of the command").or("-?").or("-h"),
            Option.value("--node", "<node>", "The node to connect to").or("-n"),
            Option.value("--timeout", "<seconds>", "The timeout of the operation; a negative value means none")
                    .or("-t"),
            Option.flag("--quiet", "Suppresses informational messages and warnings about options")
                    .or("-q"),
            Option.flag("--silent", "As --quiet, and suppresses the table header")
                    .or("-s"),
            Option.value("--formatter", "<formatter>", "table (default), json, json_stream, csv or pretty_table"),
            Option.flag("--no-table-headers", "Suppresses the table header"),
            Option.flag("--table-headers", "Prints the table header (default)"),
            Option.flag("--longnames", "Not needed: long node names always work")
                    .or("-l"),
            Option.flag("--dry-run", "Checks the command line, and does not run the command"),
            Option.ignored("--vhost", "<vhost>").or("-p"),
            Option.ignored("--printer", "<printer>"),
            Option.value(
                    "--erlang-cookie", "<cookie>", "The cookie of the cluster, in place of the configured secret"));

    /** The general options of rabbitmqctl that describe its installation. Help does not list them. */
    private static final List<Option> UNLISTED = List.of(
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
        // All values are texts. Picocli would load converters for many types, and look for Groovy, at each start.
        System.setProperty("picocli.converters.excludes", ".*");
        System.setProperty("picocli.disable.closures", "true");
    }

    private CommandLineParser() {}

    /** The parts of a command line; options by long name. */
    public record ParsedCommandLine(List<String> words, Map<String, String> options) {}

    /** Finds the name of the command. Options that are not known yet are ignored. */
    public static String verb(String[] arguments) {
        List<String> words = read(
                        Stream.concat(GENERAL.stream(), UNLISTED.stream()).toList(), true, arguments)
                .words();
        return words.isEmpty() ? "" : words.get(0);
    }

    /** Parses the command line of a known command. */
    public static ParsedCommandLine parse(Verb verb, String[] arguments) {
        // An unsupported command says why it fails, whatever its options are.
        ParsedCommandLine parts = read(accepted(verb), verb.group() == Group.UNSUPPORTED, arguments);
        int count = parts.words().size() - 1;
        checkNumber(parts.options(), "priority");
        checkNumber(parts.options(), "timeout");
        parts.options().computeIfPresent("formatter", (name, value) -> value.toLowerCase(Locale.ROOT));
        if (parts.options().containsKey("help")) {
            return parts;
        }
        if (count < verb.arguments().min()) {
            throw new UsageException("Error (argument validation): not enough arguments.");
        }
        if (count > verb.arguments().max()) {
            throw new UsageException(
                    "Error (argument validation): too many arguments." + QuoteHint.of(String.join(" ", arguments)));
        }
        return new ParsedCommandLine(parts.words().subList(1, count + 1), parts.options());
    }

    /** The options that the help of a verb lists; only the general ones for null. */
    public static List<Option> options(@Nullable Verb verb) {
        return verb == null
                ? GENERAL
                : Stream.concat(verb.options().stream(), general(verb).stream()).toList();
    }

    /** The general options that a verb does not replace. */
    static List<Option> general(Verb verb) {
        return notReplaced(GENERAL, verb);
    }

    /** All options that a verb accepts. */
    public static List<Option> accepted(Verb verb) {
        return Stream.concat(options(verb).stream(), notReplaced(UNLISTED, verb).stream())
                .toList();
    }

    private static List<Option> notReplaced(List<Option> general, Verb verb) {
        Set<String> own = verb.options().stream().map(Option::name).collect(Collectors.toSet());
        return general.stream().filter(each -> !own.contains(each.name())).toList();
    }

    static CommandSpec command(List<Option> options) {
        CommandSpec command = CommandSpec.create().interpolateVariables(false);
        options.forEach(each -> command.addOption(each.spec()));
        return command;
    }

    private static ParsedCommandLine read(List<Option> known, boolean isUnknownAllowed, String[] arguments) {
        if (Stream.of(arguments).noneMatch(each -> each.startsWith("-"))) {
            return new ParsedCommandLine(List.of(arguments), new LinkedHashMap<>());
        }
        PositionalParamSpec words = PositionalParamSpec.builder()
                .arity("0..*")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .build();
        CommandLine line = new CommandLine(command(known).addPositional(words))
                .setUnmatchedArgumentsAllowed(true)
                .setOverwrittenOptionsAllowed(true)
                .setTrimQuotes(false)
                .setExpandAtFiles(false);
        try {
            ParseResult result = line.parseArgs(arguments);
            Map<String, String> options = new LinkedHashMap<>();
            for (OptionSpec each : result.matchedOptions()) {

                Object value = each.getValue();
                if (!Boolean.FALSE.equals(value)) {
                    options.put(each.longestName().substring(2), value instanceof String text ? text : "");
                }
            }
            for (String other : result.unmatched()) {
                if (known.stream().anyMatch(each -> !each.hasValue() && other.equals("--no-" + each.name()))) {
                    options.remove(other.substring("--no-".length()));
                } else if (!isUnknownAllowed) {
                    throw invalid(other, "");
                }
            }
            return new ParsedCommandLine(
                    result.matchedPositionalsSet().stream()
                            .flatMap(each -> each.originalStringValues().stream())
                            .toList(),
                    options);
        } catch (CommandLine.ParameterException e) {
            throw new UsageException("Error (argument validation): " + e.getMessage());
        }
    }

    private static void checkNumber(Map<String, String> options, String name) {
        String value = options.get(name);
        if (value != null && !(value.matches("[-+]?[0-9]{1,10}") && new BigInteger(value).bitLength() < Integer.SIZE)) {
            throw invalid("--" + name, value);
        }
    }

    private static UsageException invalid(String option, String value) {
        return new UsageException(
                "Error (argument validation): Invalid options for this command:\n" + option + " : " + value);
    }
}

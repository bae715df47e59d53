package io.leveret.ctl.command;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The definition of a command.
 *
 * @param group the heading in the list of commands
 * @param usage the usage line after the command's name
 * @param options the options besides the general ones: {@code --name} for a switch, {@code --name=} for an option with
 *     a value, and {@code --name|-n} for one with a short name
 * @param argumentsMin the least number of positional arguments
 * @param argumentsMax the greatest number of positional arguments
 */
public record Verb(
        String name,
        String group,
        String summary,
        String usage,
        List<String> options,
        int argumentsMin,
        int argumentsMax,
        Action action) {
    public static final int ANY_NUMBER = Integer.MAX_VALUE;
    /** Allows options that the command does not know. */
    public static final String ANY_OPTION = "--any";

    /** The code of a command. */
    @FunctionalInterface
    public interface Action {
        /** Runs the command and prints its output. Throws an exception if it fails. */
        void run(Call call);
    }

    /** A command without arguments and options of its own. */
    public static Verb plain(String name, String group, String summary, Action action) {
        return new Verb(name, group, summary, "", List.of(), 0, 0, action);
    }

    /** A command without arguments, whose options take values. They are named as in {@code --number|-N}. */
    public static Verb withOptions(String name, String group, String summary, Action action, String... options) {
        String usage = Stream.of(options)
                .map(each -> "[" + each + " <" + each.substring(2).split("\\|")[0] + ">]")
                .collect(Collectors.joining(" "));
        return new Verb(
                name,
                group,
                summary,
                usage,
                Stream.of(options).map(each -> each + "=").toList(),
                0,
                0,
                action);
    }

    public String usageLine(String program) {
        return program + " [--node <node>] [--longnames] [--quiet] " + name + (usage.isEmpty() ? "" : " " + usage);
    }
}

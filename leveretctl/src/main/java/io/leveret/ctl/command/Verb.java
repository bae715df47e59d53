package io.leveret.ctl.command;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a command. Parsing, help and shell completion all follow from it.
 *
 * @param options besides the general ones of {@link CommandLineParser}
 */
public record Verb(String name, Group group, String summary, Arguments arguments, List<Option> options, Action action) {
    public static final int ANY_NUMBER = Integer.MAX_VALUE;

    /**
     * The positional arguments.
     *
     * @param synopsis as in the usage line; shell completion goes by the names in angle brackets
     * @param columns those that a listing can show; empty for other verbs
     */
    public record Arguments(String synopsis, int min, int max, Collection<String> columns) {}

    /** The code of a command. */
    @FunctionalInterface
    public interface Action {
        /** Runs the command and prints its output. Throws an exception if it fails. */
        void run(Invocation invocation);
    }

    /** A command without arguments and options of its own. */
    public static Verb of(String name, Group group, String summary, Action action) {
        return new Verb(name, group, summary, new Arguments("", 0, 0, List.of()), List.of(), action);
    }

    /** The verb with this name; null if there is none. */
    public static @Nullable Verb find(List<Verb> verbs, String name) {
        return verbs.stream()
                .filter(verb -> verb.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** @param synopsis a placeholder for each required argument, such as {@code <name> <value>} */
    public Verb withArguments(String synopsis) {
        int count = synopsis.split("<", -1).length - 1;
        return withArguments(synopsis, count, count);
    }

    /** For arguments that are optional or repeated. */
    public Verb withArguments(String synopsis, int min, int max) {
        return new Verb(name, group, summary, new Arguments(synopsis, min, max, List.of()), options, action);
    }

    /** For a listing whose arguments select some of these columns. */
    public Verb withColumns(Collection<String> columns) {
        return new Verb(name, group, summary, new Arguments("[<column> ...]", 0, ANY_NUMBER, columns), options, action);
    }

    public Verb withOptions(Option... verbOptions) {
        return new Verb(name, group, summary, arguments, List.of(verbOptions), action);
    }

    public String usageLine(String program) {
        return Stream.of(
                        Stream.of(program, "[--node <node>] [--longnames] [--quiet]", name),
                        options.stream().filter(Option::hasEffect).map(Option::synopsis),
                        Stream.of(arguments.synopsis()))
                .flatMap(part -> part)
                .collect(Collectors.joining(" "))
                .strip();
    }

    /** Runs the command. In JSON, one that has nothing to say still prints its success, unless it follows a stream. */
    public void run(Invocation invocation) {
        if (!invocation.isJson()
                || options.stream().anyMatch(option -> option.name().equals("duration"))) {
            action.run(invocation);
            return;
        }
        TrackingOutputStream trackedOut = new TrackingOutputStream(invocation.out());
        action.run(invocation.withOutput(new PrintStream(trackedOut, false, StandardCharsets.UTF_8)));
        if (!trackedOut.hasOutput) {
            invocation.print(ValueFormatter.NODE_FACTORY
                    .objectNode()
                    .put("node", invocation.node())
                    .put("result", "ok"));
        }
    }

    /** Notes whether anything was written. */
    private static final class TrackingOutputStream extends FilterOutputStream {
        private boolean hasOutput;

        TrackingOutputStream(PrintStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            hasOutput = true;
            out.write(bytes, offset, length);
        }
    }
}

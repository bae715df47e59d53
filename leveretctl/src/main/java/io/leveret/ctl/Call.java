package io.leveret.ctl;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * A command with its arguments and options.
 *
 * @param program the name under which the program was called
 * @param arguments the positional arguments
 * @param options the options by long name, without dashes; a switch has an empty value
 */
record Call(
        String program,
        List<String> arguments,
        Map<String, String> options,
        ControlClient client,
        PrintStream out,
        Map<String, String> environment) {
    private static final String DEFAULT_VHOST = "/";

    String argument(int index) {
        return arguments.get(index);
    }

    boolean has(String option) {
        return options.containsKey(option);
    }

    @Nullable
    String option(String name) {
        return options.get(name);
    }

    String vhost() {
        return options.getOrDefault("vhost", DEFAULT_VHOST);
    }

    String node() {
        return client.node();
    }

    /** The address of a node that an argument names. */
    NodeAddress addressOf(String other) {
        Map<String, String> forOthers = new HashMap<>(environment);
        forOthers.remove("LEVERET_CONTROL");
        return NodeAddress.of(other, forOthers);
    }

    /** Whether the output is a table for people. Other formats contain only data. */
    boolean isForPeople() {
        String formatter = formatter();
        return formatter.equals("table") || formatter.equals("pretty_table");
    }

    String formatter() {
        return options.getOrDefault("formatter", "table");
    }

    boolean isJson() {
        return formatter().equals("json");
    }

    /** Prints an informational message, unless the options or the format forbid it. */
    void say(String sentence) {
        if (!has("quiet") && !has("silent") && isForPeople()) {
            out.println(sentence);
        }
    }

    /** Prints the sentence, or the object when the format is JSON. */
    void tell(String sentence, ObjectNode object) {
        print(isJson() ? object.toString() : sentence);
    }

    /** Prints a line of the result. */
    void print(String line) {
        out.println(line);
    }
}

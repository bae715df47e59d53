package io.leveret.ctl.command;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.NodeAddress;
import io.leveret.ctl.client.UsageException;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.Operation.Call;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A parsed invocation of a command, with its positional arguments, options, client and output streams.
 *
 * @param program the name under which the program was invoked
 * @param options the options by long name, without dashes; a flag has an empty value
 * @param env the process environment ({@code rawEnv}), plus the variables derived from RabbitMQ's settings
 */
public record Invocation(
        String program,
        List<String> args,
        Map<String, String> options,
        ControlClient client,
        PrintStream out,
        PrintStream err,
        Map<String, String> env,
        Map<String, String> rawEnv) {
    private static final String DEFAULT_VHOST = "/";
    private static final String TERMINAL = "LEVERET_CTL_TERMINAL";

    Invocation withOutput(PrintStream newOut) {
        return new Invocation(program, args, options, client, newOut, err, env, rawEnv);
    }

    /** Returns an invocation for another command, whose output this one captures. */
    public Invocation nested(Map<String, String> newOptions, PrintStream capture) {
        Map<String, String> nestedEnv = new HashMap<>(env);
        nestedEnv.remove(TERMINAL);
        return new Invocation(program, List.of(), newOptions, client, capture, err, nestedEnv, rawEnv);
    }

    /** Whether the output goes to a terminal, rather than to a pipe or file that a script may parse. */
    public boolean isTerminal() {
        return "true".equals(env.get(TERMINAL));
    }

    public String arg(int index) {
        return args.get(index);
    }

    public boolean has(String option) {
        return options.containsKey(option);
    }

    public @Nullable String option(String name) {
        return options.get(name);
    }

    /** Returns the value of an option that must be a positive integer. */
    public int positiveIntOption(String option, int defaultValue) {
        String digits = options.get(option);
        if (digits != null && !digits.matches("[1-9][0-9]{0,8}")) {
            throw UsageException.badArgument("--" + option + " must be a positive integer");
        }
        return digits == null ? defaultValue : Integer.parseInt(digits);
    }

    /** Returns the value of a count option, or 0 if it is absent, zero or negative. */
    public int countOption(String option) {
        return options.getOrDefault(option, "0").matches("0+|-[0-9]+") ? 0 : positiveIntOption(option, 0);
    }

    public String vhost() {
        return options.getOrDefault("vhost", DEFAULT_VHOST);
    }

    public String node() {
        return client.node();
    }

    /** Resolves the address of another node that is named in an argument. */
    public NodeAddress addressOf(String nodeName) {
        Map<String, String> lookupEnv = new HashMap<>(env);
        lookupEnv.remove("LEVERET_CONTROL");
        return NodeAddress.of(nodeName, lookupEnv);
    }

    /** Whether the output is a human-readable table. The other formats contain only data. */
    public boolean isHumanReadable() {
        String formatter = formatter();
        return formatter.equals("table") || formatter.equals("pretty_table");
    }

    public String formatter() {
        return options.getOrDefault("formatter", "table");
    }

    public boolean isJson() {
        return formatter().equals("json") || formatter().equals("json_stream");
    }

    /** Whether informational messages are printed. */
    public boolean isVerbose() {
        return !has("quiet") && !has("silent") && isHumanReadable();
    }

    /** Prints an informational message, unless the options or the output format suppress it. */
    public void printInfo(String message) {
        if (isVerbose()) {
            print(message);
        }
    }

    /** Prints the outcome of a change. As in rabbitmqctl, {@code --quiet} does not suppress it. */
    public void printOutcome(String message) {
        if (!has("silent") && isHumanReadable()) {
            print(message);
        }
    }

    /** Prints a warning to standard error, so that it does not affect scripts. */
    public void warn(String message) {
        err.println(ControlCharacters.escapeOutput(
                "Warning: " + message, client.namesToEscape().all()));
    }

    /** Prints a result: {@code object} if the output format is JSON, and {@code message} otherwise. */
    public void printResult(String message, JsonNode object) {
        print(isJson() ? ControlClient.JSON.writeValueAsString(object) : message);
    }

    /** Creates the JSON result of a successful command, to which the caller may add fields. */
    public ObjectNode okResult() {
        return ValueFormatter.newObject().put("result", "ok").put("node", node());
    }

    /** Prints JSON on one line. */
    public void print(JsonNode json) {
        print(ControlClient.JSON.writeValueAsString(json));
    }

    /** Prints a line of the result. */
    public void print(String line) {
        out.println(ControlCharacters.escapeOutput(line, client.namesToEscape().all()));
    }

    /** Prints a row whose cells are already escaped or quoted. */
    void printRow(String row) {
        out.println(ControlCharacters.escapeOutput(row, List.of()));
    }

    /** Prints the message, which in JSON becomes the field {@code message}. */
    public void printResult(String message) {
        printResult(message, ValueFormatter.newObject().put("message", message));
    }

    /** Creates the exception for a failed health check. Its message is {@code findings} in JSON mode, else the text. */
    public CtlException checkFailure(String text, ObjectNode findings) {
        return new CtlException(
                CtlException.UNAVAILABLE,
                isJson() ? ControlClient.JSON.writeValueAsString(findings.put("result", "error")) : text);
    }

    /** Checks that the node is running, and only then prints what the command is about to do, as rabbitmqctl does. */
    public void announce(String message) {
        requireRunning();
        printInfo(message);
    }

    /** Throws unless the broker is running on the target node. */
    public void requireRunning() {
        send(LocalOperations.STATE.at());
    }

    /** Adds those of the named options that are present to a request, as query parameters. */
    public Call<?> withOptions(Call<?> request, String... names) {
        Call<?> result = request;
        for (String name : names) {
            String value = option(name);
            result = value == null ? result : result.with(name, value);
        }
        return result;
    }

    /** Sends a request to the target node, and returns its response whatever the status. */
    public ControlClient.Response request(Call<?> request) {
        return client.request(request);
    }

    /** Sends a request to the target node, and returns the body. Throws if the response is not successful. */
    public JsonNode send(Call<?> request) {
        return client.send(request);
    }
}

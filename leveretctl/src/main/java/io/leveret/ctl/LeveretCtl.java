package io.leveret.ctl;

import io.leveret.ctl.client.ClusterSecret;
import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.NamesToEscape;
import io.leveret.ctl.client.NodeAddress;
import io.leveret.ctl.client.NodeUnreachableException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.CommandLineParser;
import io.leveret.ctl.command.ControlCharacters;
import io.leveret.ctl.command.Help;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.ctl.verb.Verbs;
import io.leveret.model.control.PlainNodeException;
import io.leveret.model.settings.RabbitMqSettings;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The command line of a Leveret cluster. Commands, options, output and exit codes are those of rabbitmqctl. The program
 * sends its requests to the control API of one node.
 */
public final class LeveretCtl {
    private static final int DEFAULT_TIMEOUT_SECONDS = 60;

    private final Map<String, String> environment;
    private final Map<String, String> givenEnvironment;
    private final PrintStream out;
    private final PrintStream err;
    private final String program;
    private final NamesToEscape names = new NamesToEscape();

    LeveretCtl(Map<String, String> environment, PrintStream out, PrintStream err) {
        this.environment = RabbitMqSettings.readUsable(environment, RabbitMqSettings.hostName());
        this.givenEnvironment = environment;
        this.out = out;
        this.err = err;
        this.program = environment.getOrDefault("LEVERET_CTL_NAME", "leveretctl");
    }

    /** Runs one command and ends the process with its status. */
    public static void main(String[] arguments) {
        SecurityProviders.preferHmac();
        PrintStream out = stream(FileDescriptor.out);
        PrintStream err = stream(FileDescriptor.err);
        int status = new LeveretCtl(System.getenv(), out, err).run(arguments);
        out.flush();
        err.flush();
        System.exit(status);
    }

    private static PrintStream stream(FileDescriptor descriptor) {
        return new PrintStream(new FileOutputStream(descriptor), false, StandardCharsets.UTF_8);
    }

    /** Runs one command. @return the exit status */
    int run(String[] arguments) {
        if (arguments.length > 0 && arguments[0].equals(CommandCompleter.OPTION)) {
            new CommandCompleter(List.of(arguments).subList(1, arguments.length), parts -> call("autocomplete", parts))
                    .candidates()
                    .forEach(out::println);
            return 0;
        }
        if (Arrays.stream(arguments).anyMatch(each -> each.contains("\uFFFD")) && !isUtf8Locale()) {
            err.println(
                    "Error: an argument has letters that the locale cannot represent. Set LC_ALL to a UTF-8 locale from 'locale -a'.");
            return CtlException.USAGE;
        }
        if (arguments.length == 1 && arguments[0].matches("--(help|version)")) {
            return run(new String[] {arguments[0].substring("--".length())});
        }
        Arrays.stream(arguments).forEach(names::add);
        String name = CommandLineParser.verb(arguments);
        Verb verb = Verbs.find(name);
        if (verb == null) {
            return unknown(name);
        }
        try {
            CommandLineParser.ParsedCommandLine parts = CommandLineParser.parse(verb, arguments);
            if (parts.options().containsKey("help")) {
                out.print(Help.of(verb, program));
                return 0;
            }
            parts.options().values().forEach(names::add);
            Invocation call = call(name, parts);
            warnOfIgnoredOptions(verb, call);
            if (call.has("dry-run")
                    && verb.options().stream().noneMatch(own -> own.name().equals("dry-run"))) {
                call.say("Dry run: '" + name + "' was not run.");
            } else {
                verb.run(call);
            }
            return 0;
        } catch (UsageException e) {
            printError(String.valueOf(e.getMessage()).replace("%s", program));
            // An expression may hold a password.
            if (!name.equals("eval")) {
                printError("Arguments given:\n\t" + String.join(" ", arguments));
            }
            err.println("\nUsage\n\n" + verb.usageLine(program));
            return e.status();
        } catch (CtlException e) {
            printError(String.valueOf(e.getMessage()));
            return e.status();
        } catch (NodeUnreachableException e) {
            printError(String.valueOf(e.getMessage()));
            return CtlException.UNAVAILABLE;
        }
    }

    private void printError(String text) {
        err.println(ControlCharacters.inOutput(text, names.all()));
    }

    /** With UTF-8, a replacement character may be meant: it names an object that a client has declared. */
    private static boolean isUtf8Locale() {
        return "UTF-8".equalsIgnoreCase(System.getProperty("native.encoding"));
    }

    /** Quiet commands do not warn, because scripts often parse standard error together with their output. */
    private void warnOfIgnoredOptions(Verb verb, Invocation call) {
        for (Option each : CommandLineParser.accepted(verb)) {
            if (!each.hasEffect() && call.has(each.name()) && call.isVerbose()) {
                err.println("Warning: --" + each.name() + " has no effect on '" + verb.name() + "'.");
            }
        }
    }

    private Invocation call(String verb, CommandLineParser.ParsedCommandLine parts) {
        String formatter = parts.options().getOrDefault("formatter", "table");
        if (!Listing.FORMATTERS.contains(formatter)) {
            throw new UsageException("Error (argument validation): Invalid options for this command:\n--formatter : "
                    + formatter + "\nUse table, json, json_stream, csv or pretty_table.");
        }
        // An import takes as long as its file needs.
        int usual = verb.equals("import_definitions") ? -1 : DEFAULT_TIMEOUT_SECONDS;
        String seconds = parts.options().getOrDefault("timeout", Integer.toString(usual));
        String here =
                environment.getOrDefault("LEVERET_NODE", environment.getOrDefault("LEVERET_NODE_NAME", "rabbit1"));
        String node = parts.options().getOrDefault("node", here);
        NodeAddress address = NodeAddress.of(node, environment);
        int timeout = Integer.parseInt(seconds);
        if (timeout == 0) {
            throw new CtlException(
                    CtlException.TIMED_OUT,
                    "Error: operation " + verb + " on node " + address.node() + " timed out. Timeout value used: 0");
        }
        // A negative timeout means no limit.
        ControlClient client = new ControlClient(
                address,
                new ClusterSecret(environment, parts.options())::read,
                isTlsRequired(),
                (int) Math.min(Math.max(timeout, 0) * 1000L, Integer.MAX_VALUE),
                names);
        return new Invocation(program, parts.words(), parts.options(), client, out, err, environment, givenEnvironment);
    }

    private boolean isTlsRequired() {
        String value = environment.getOrDefault(PlainNodeException.SETTING, "").strip();
        if (!value.matches("|true|false")) {
            throw new CtlException(
                    CtlException.USAGE, "Error: " + PlainNodeException.SETTING + " must be true or false.");
        }
        return Boolean.parseBoolean(value);
    }

    private int unknown(String name) {
        if (!name.isEmpty()) {
            printError("\nCommand '" + name + "' not found. ");
            String near = Verbs.nearest(name);
            if (near != null) {
                err.println("Did you mean '" + near + "'? ");
                return CtlException.USAGE;
            }
        }
        err.print(Help.overview(program, Verbs.ALL));
        return CtlException.USAGE;
    }
}

package io.leveret.ctl;

import io.leveret.ctl.client.ClusterSecret;
import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.NamesToEscape;
import io.leveret.ctl.client.NodeAddress;
import io.leveret.ctl.client.NodeUnreachableException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.ArgumentEncoding;
import io.leveret.ctl.command.CommandLineParser;
import io.leveret.ctl.command.ControlCharacters;
import io.leveret.ctl.command.Help;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.ctl.verb.Verbs;
import io.leveret.ctl.verb.health.ProblemVerbs;
import io.leveret.model.control.PlainNodeException;
import io.leveret.model.settings.NodeHost;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.model.settings.SecretFile;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The rabbitmqctl-compatible CLI for a Leveret cluster. Sends its requests to the control API of one node. */
public final class LeveretCtl {
    private static final int DEFAULT_TIMEOUT_SECONDS = 60;

    /** The verbs that must never run on another node than the named one. */
    private static final Set<String> NODE_CHANGING_VERBS =
            Set.of("stop", "stop_app", "shutdown", "reset", "force_reset", "force_boot", "join_cluster", "drain");

    private final Map<String, String> env;
    private final Map<String, String> rawEnv;
    private final PrintStream out;
    private final PrintStream err;
    private final String program;
    private final NamesToEscape namesToEscape = new NamesToEscape();

    LeveretCtl(Map<String, String> env, PrintStream out, PrintStream err) {
        this.env = RabbitMqSettings.readUsable(env, NodeHost.select(env).name());
        this.rawEnv = env;
        this.out = out;
        this.err = err;
        this.program = env.getOrDefault("LEVERET_CTL_NAME", "leveretctl");
    }

    public static void main(String[] args) {
        SecurityProviders.preferHmac();
        PrintStream out = utf8Stream(FileDescriptor.out);
        PrintStream err = utf8Stream(FileDescriptor.err);
        int status = new LeveretCtl(System.getenv(), out, err).run(args);
        out.flush();
        err.flush();
        System.exit(status);
    }

    private static PrintStream utf8Stream(FileDescriptor descriptor) {
        return new PrintStream(new FileOutputStream(descriptor), false, StandardCharsets.UTF_8);
    }

    /** Runs one command, and returns the exit status. */
    int run(String[] args) {
        if (args.length > 0 && args[0].equals(CommandCompleter.OPTION)) {
            new CommandCompleter(
                            List.of(args).subList(1, args.length), parsed -> createInvocation("autocomplete", parsed))
                    .candidates()
                    .forEach(out::println);
            return 0;
        }
        if (args.length == 1 && args[0].matches("--(help|version)")) {
            return run(new String[] {args[0].substring("--".length())});
        }
        Arrays.stream(args).forEach(namesToEscape::add);
        String name;
        try {
            name = CommandLineParser.findVerbName(args);
        } catch (UsageException e) {
            printError(String.valueOf(e.getMessage()));
            return List.of(args).contains(ProblemVerbs.NAME) ? ProblemVerbs.toPluginStatus(e.status()) : e.status();
        }
        int status = run(name, args);
        return name.equals(ProblemVerbs.NAME) ? ProblemVerbs.toPluginStatus(status) : status;
    }

    private int run(String name, String[] args) {
        Optional<String> encodingError = ArgumentEncoding.validate(args);
        if (encodingError.isPresent()) {
            err.println("Error: " + encodingError.get());
            return CtlException.USAGE;
        }
        Verb verb = Verbs.find(name);
        if (verb == null) {
            return reportUnknownCommand(name);
        }
        try {
            CommandLineParser.ParsedArgs parsed = CommandLineParser.parse(verb, args);
            if (parsed.options().containsKey("help")) {
                out.print(Help.of(verb, program));
                return 0;
            }
            parsed.options().values().forEach(namesToEscape::add);
            Invocation call = createInvocation(name, parsed);
            warnIgnoredOptions(verb, call);
            if (call.has("dry-run")
                    && verb.options().stream().noneMatch(option -> option.name().equals("dry-run"))) {
                call.printInfo("Dry run: '" + name + "' was not run.");
            } else {
                verb.run(call);
            }
            return 0;
        } catch (UsageException e) {
            printError(String.valueOf(e.getMessage()).replace("%s", program));
            // Do not echo an eval expression, which may contain a password.
            if (!name.equals("eval")) {
                printError("Arguments given:\n\t" + String.join(" ", args));
            }
            err.println("\nUsage\n\n" + verb.usageLine(program));
            return e.status();
        } catch (CtlException e) {
            if (!"".equals(e.getMessage())) {
                printError(String.valueOf(e.getMessage()));
            }
            return e.status();
        } catch (NodeUnreachableException e) {
            printError(String.valueOf(e.getMessage()));
            SecretFile.warning(env).ifPresent(warning -> printError("Warning: " + warning));
            return CtlException.UNAVAILABLE;
        }
    }

    private void printError(String text) {
        err.println(ControlCharacters.escapeOutput(text, namesToEscape.all()));
    }

    /** Warns about options that have no effect, except in quiet mode, where scripts may also parse stderr. */
    private void warnIgnoredOptions(Verb verb, Invocation call) {
        for (Option option : CommandLineParser.acceptedOptions(verb)) {
            if (!option.hasEffect() && call.has(option.name()) && call.isVerbose()) {
                err.println("Warning: --" + option.name() + " has no effect on '" + verb.name() + "'.");
            }
        }
    }

    private Invocation createInvocation(String verb, CommandLineParser.ParsedArgs parsed) {
        String formatter = parsed.options().getOrDefault("formatter", "table");
        if (!Listing.FORMATTERS.contains(formatter)) {
            throw new UsageException("Error (argument validation): Invalid options for this command:\n--formatter : "
                    + formatter + "\nUse table, json, json_stream, csv or pretty_table.");
        }
        // Imports have no default timeout, because their duration depends on the file size.
        int defaultTimeout = verb.equals("import_definitions") ? -1 : DEFAULT_TIMEOUT_SECONDS;
        String seconds = parsed.options().getOrDefault("timeout", Integer.toString(defaultTimeout));
        String defaultNode = env.getOrDefault("LEVERET_NODE", env.getOrDefault("LEVERET_NODE_NAME", "rabbit1"));
        String node = parsed.options().getOrDefault("node", defaultNode);
        NodeAddress address = NodeAddress.of(node, env);
        int timeout = Integer.parseInt(seconds);
        if (timeout == 0) {
            throw new CtlException(
                    CtlException.TIMED_OUT,
                    "Error: operation " + verb + " on node " + address.node() + " timed out. Timeout value used: 0");
        }
        // A negative timeout means no limit.
        ControlClient client = new ControlClient(
                address,
                new ClusterSecret(env, parsed.options())::read,
                isTlsRequired(),
                (int) Math.min(Math.max(timeout, 0) * 1000L, Integer.MAX_VALUE),
                namesToEscape);
        if (address.isPortAssumed(env)) {
            client = client.locateOnHost(NODE_CHANGING_VERBS.contains(verb));
        }
        return new Invocation(program, parsed.positionals(), parsed.options(), client, out, err, env, rawEnv);
    }

    private boolean isTlsRequired() {
        String value = env.getOrDefault(PlainNodeException.SETTING, "").strip();
        if (!value.matches("|true|false")) {
            throw new CtlException(
                    CtlException.USAGE, "Error: " + PlainNodeException.SETTING + " must be true or false.");
        }
        return Boolean.parseBoolean(value);
    }

    private int reportUnknownCommand(String name) {
        if (!name.isEmpty()) {
            printError("\nCommand '" + name + "' not found. ");
            String suggestion = Verbs.findMostSimilar(name);
            if (suggestion != null) {
                err.println("Did you mean '" + suggestion + "'? ");
                return CtlException.USAGE;
            }
        }
        err.print(Help.overview(program, Verbs.ALL));
        return CtlException.USAGE;
    }
}

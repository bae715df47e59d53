package io.leveret.ctl.local;

import io.leveret.model.Causes;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;

/** Parses the arguments of {@code bin/leveret}, and runs the command. */
public final class LocalCommand {
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_USAGE = 64;
    private static final String USAGE = """
            usage: bin/leveret up [--nodes N] [--data DIR]   start N nodes (default 3) and the admin, wait until ready
                   bin/leveret up --nodes 2 --witness        the same, with one more node that only votes
                   bin/leveret add [--witness]               start one more node, which joins the cluster
                   bin/leveret remove NODE [--force]         remove a node permanently; --force: delete the messages that only it has
                   bin/leveret down                          stop all nodes and the admin
                   bin/leveret kill NODE                     kill a node (kill -9)
                   bin/leveret stop NODE | start NODE        stop a node gracefully, start it again
                   bin/leveret status                        show which processes run
                   bin/leveret version
            NODE is rabbit1, rabbit2, … or admin. 'start' and 'add' use the settings of the last 'up'.
            The data directory is --data DIR, or $LEVERET_DATA, or .leveret next to bin. In a checkout, 'up' builds first.
            """;

    private final List<String> positionals = new ArrayList<>();
    private OptionalInt nodes = OptionalInt.empty();
    private String data = "";
    private boolean isWitness;
    private boolean isForced;

    private LocalCommand() {}

    /** Entry point. The wrapper script passes the installation directory first, followed by the user's arguments. */
    public static void main(String[] argv) {
        List<String> args = List.of(argv);
        System.exit(run(Path.of(args.get(0)), args.subList(1, args.size()), System.getenv(), System.out, System.err));
    }

    /** Runs the command, and returns the exit status. */
    static int run(Path home, List<String> args, Map<String, String> env, PrintStream out, PrintStream err) {
        try {
            LocalCommand command = new LocalCommand();
            command.data = env.getOrDefault("LEVERET_DATA", "");
            command.parseArgs(args.iterator());
            if (command.positionals.stream().anyMatch(List.of("-h", "--help", "help")::contains)) {
                out.print(USAGE);
                return 0;
            }
            if (command.positionals.equals(List.of("--version")) || command.positionals.equals(List.of("version"))) {
                out.println(Objects.requireNonNullElse(
                        LocalCommand.class.getPackage().getImplementationVersion(), "unknown"));
                return 0;
            }
            Path data = command.data.isEmpty()
                    ? home.resolve(".leveret")
                    : Path.of(command.data).toAbsolutePath().normalize();
            if (command.runOn(new LocalCluster(home, data, env, out, err))) {
                return 0;
            }
            err.print(USAGE);
            return EXIT_USAGE;
        } catch (LocalCommandException e) {
            err.println("leveret: " + e.getMessage());
        } catch (IOException | UncheckedIOException e) {
            err.println("leveret: " + Causes.describe(e));
        }
        return EXIT_FAILED;
    }

    private void parseArgs(Iterator<String> args) {
        while (args.hasNext()) {
            String arg = args.next();
            switch (arg) {
                case "--nodes" ->
                    nodes = OptionalInt.of(Integer.parseInt(nextValue(args, "[1-9]", "--nodes takes 1 to 9")));
                case "--data" -> data = nextValue(args, ".+", "--data takes a directory");
                case "--witness" -> isWitness = true;
                case "--force" -> isForced = true;
                default -> positionals.add(arg);
            }
        }
    }

    private static String nextValue(Iterator<String> args, String pattern, String errorMessage) {
        String value = args.hasNext() ? args.next() : "";
        if (!value.matches(pattern)) {
            throw new LocalCommandException(errorMessage);
        }
        return value;
    }

    /** Runs the command. Returns false if the arguments do not form a valid command. */
    private boolean runOn(LocalCluster cluster) throws IOException {
        switch (positionals.isEmpty() ? "" : positionals.get(0) + " NODE".repeat(positionals.size() - 1)) {
            case "up" -> cluster.up(nodes, isWitness);
            case "add" -> cluster.add(isWitness);
            case "down" -> cluster.down();
            case "status" -> cluster.status();
            case "kill NODE" -> cluster.kill(positionals.get(1));
            case "stop NODE" -> cluster.stop(positionals.get(1));
            case "start NODE" -> cluster.start(positionals.get(1));
            case "remove NODE" -> cluster.remove(positionals.get(1), isForced);
            default -> {
                return false;
            }
        }
        return true;
    }
}

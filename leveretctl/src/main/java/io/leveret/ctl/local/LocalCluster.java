package io.leveret.ctl.local;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** The commands of {@code bin/leveret}. One thread. */
final class LocalCluster {
    private static final int USUAL_NODES = 3;
    private static final int EARLY_FAILURE_SECONDS = 5;

    private final ClusterDirectory folder;
    private final ProcessManager processes;
    private final Installation programs;
    private final Map<String, String> environment;
    private final SavedEnvironment given;
    private final PrintStream out;
    private final PrintStream err;

    LocalCluster(Path home, Path data, Map<String, String> environment, PrintStream out, PrintStream err) {
        this.folder = new ClusterDirectory(data);
        this.processes = new ProcessManager(folder);
        this.programs = new Installation(home, data.resolve("lib"));
        this.environment = environment;
        this.given = SavedEnvironment.of(environment, Path.of("").toAbsolutePath());
        this.out = out;
        this.err = err;
    }

    void up(OptionalInt wanted, boolean hasWitness) throws IOException {
        prepareFolder(wanted, hasWitness);
        Launcher launcher = launcher(given);
        boolean isRunning = names().stream().anyMatch(processes::runs);
        if (isRunning
                && !given.variables()
                        .equals(SavedEnvironment.of(Map.of(), given.directory())
                                .over(settingsFile())
                                .variables())) {
            err.println(
                    "The settings differ from those of the last 'up'. Running processes get them at their next start.");
        }
        given.store(settingsFile());
        programs.install(isRunning, out);
        List<LocalNode> nodes = folder.nodes();
        List<LocalNode> drained = new ArrayList<>();
        for (LocalNode each : nodes) {
            if (launcher.isDrained(each)) {
                drained.add(each);
            }
        }
        // The first command after a build writes the archive of the command line.
        launcher.ctl(nodes.get(0), "help");
        for (LocalNode each : nodes) {
            launcher.launch(each);
        }
        launcher.launchAdmin();
        nodes.stream().filter(each -> !drained.contains(each)).forEach(launcher::await);
        launcher.awaitAdmin();

        out.println(
                "Leveret runs: " + folder.brokers().size() + " nodes and the admin. Data and logs: " + folder.path());
        nodes.forEach(this::describe);
        warnOfTwo(nodes.size());
        drained.forEach(each -> out.println(
                "  " + each + " is drained, and refuses clients until 'bin/leveretctl -n " + each + " revive'"));
        out.print("""
                  management UI   URL   (guest / guest)
                Try first: mirror every queue whose name begins with ha., then look at Queues in the management UI
                  curl -u guest:guest -H 'content-type: application/json' -X PUT URL/api/policies/%2F/ha-all \\
                       -d '{"pattern":"^ha\\\\.","definition":{"ha-mode":"all","ha-sync-mode":"automatic"},"apply-to":"queues"}'
                """.replace("URL", launcher.adminUrl()));
    }

    private void prepareFolder(OptionalInt wanted, boolean hasWitness) throws IOException {
        try {
            Files.createDirectories(folder.path());
        } catch (IOException e) {
            throw new LocalCommandException(
                    folder.path() + " cannot be created. Name another directory with --data or LEVERET_DATA");
        }
        if (!folder.hasCluster()) {
            folder.create(wanted.orElse(USUAL_NODES));
            if (hasWitness) {
                folder.add(true);
            }
        }
        int count = folder.brokers().size();
        if (wanted.orElse(count) != count) {
            throw new LocalCommandException(folder.path() + " has a cluster of " + count + " nodes. Use --nodes "
                    + count + " and then 'add' or 'remove', or another --data");
        }
        if (hasWitness && folder.nodes().size() == count) {
            throw new LocalCommandException(
                    "the cluster in " + folder.path() + " has no witness. Use 'up' and then 'add --witness'");
        }
        // An earlier release made these readable for others.
        for (String each : names()) {
            if (Files.isDirectory(folder.of(each))) {
                Files.setPosixFilePermissions(folder.of(each), PosixFilePermissions.fromString("rwx------"));
            }
        }
    }

    void add(boolean isWitness) throws IOException {
        LocalNode node = new LocalMembership(folder, processes, launcher(), out).add(isWitness);
        out.println(node + " has joined the cluster");
        describe(node);
        warnOfTwo(members());
    }

    void remove(String name, boolean isForced) throws IOException {
        LocalNode node = folder.member(name);
        new LocalMembership(folder, processes, launcher(), out).remove(node, isForced);
        out.println(node + " has left the cluster, and its data is deleted");
        warnOfTwo(members());
    }

    /** Succeeds when nothing runs, because scripts clean up with it. */
    void down() throws IOException {
        if (!folder.hasCluster()) {
            err.println("leveret: there is no cluster in " + folder.path() + ", so nothing was stopped");
            return;
        }
        processes.stop(Launcher.ADMIN, LocalMembership.ADMIN_STOP_SECONDS);
        // All at the same time, because the last ones would otherwise wait for a majority.
        folder.nodes().forEach(each -> processes.find(each.name()).ifPresent(ProcessHandle::destroy));
        for (LocalNode each : folder.nodes()) {
            processes.stop(each.name(), LocalMembership.NODE_STOP_SECONDS);
        }
    }

    void status() throws IOException {
        folder.requireCluster();
        for (String each : names()) {
            out.println(each
                    + processes
                            .find(each)
                            .map(process -> " runs, process " + process.pid())
                            .orElse(" is stopped"));
        }
    }

    void kill(String name) throws IOException {
        processes.kill(toEnd(name));
    }

    void stop(String name) throws IOException {
        processes.stop(toEnd(name), LocalMembership.NODE_STOP_SECONDS);
    }

    /** Scripts end a process without asking whether it runs, so one that does not is no failure. */
    private String toEnd(String name) throws IOException {
        folder.requireCluster();
        String process =
                name.equals(Launcher.ADMIN) ? name : folder.member(name).name();
        if (!processes.runs(process)) {
            err.println(process + " is not running in " + folder.path());
        }
        return process;
    }

    void start(String name) throws IOException {
        Launcher launcher = launcher();
        String process =
                name.equals(Launcher.ADMIN) ? name : folder.member(name).name();
        if (processes.runs(process)) {
            err.println(process + " is already running");
        }
        if (name.equals(Launcher.ADMIN)) {
            launcher.launchAdmin();
            launcher.awaitAdmin();
            return;
        }
        LocalNode node = folder.member(name);
        launcher.launch(node);
        // A node that starts alone is not ready until it reaches its peers. So this only waits for an early failure.
        if (!launcher.becomes(node.name(), EARLY_FAILURE_SECONDS, () -> launcher.isReady(node))) {
            err.println(node + " runs, but is not ready yet. Its log is " + folder.log(node.name()));
        }
    }

    private Launcher launcher() throws IOException {
        folder.requireCluster();
        return launcher(given.over(settingsFile()));
    }

    private Launcher launcher(SavedEnvironment settings) throws IOException {
        return new Launcher(folder, processes, programs, settings, folder.secret(environment));
    }

    private Path settingsFile() {
        return folder.path().resolve("settings");
    }

    private List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        folder.nodes().forEach(each -> names.add(each.name()));
        names.add(Launcher.ADMIN);
        return names;
    }

    private void describe(LocalNode node) {
        out.println("  " + node + "   "
                + (folder.isWitness(node) ? "witness" : "amqp://guest:guest@127.0.0.1:" + node.amqpPort()));
    }

    /** Asks the cluster, because a forgotten node keeps its folder. Zero if no node answers. */
    private long members() throws IOException {
        Launcher launcher = launcher();
        for (LocalNode each : folder.nodes()) {
            if (launcher.isReady(each)) {
                return membersIn(launcher.ctl(each, "cluster_status").text());
            }
        }
        return 0;
    }

    static long membersIn(String clusterStatus) {
        return clusterStatus
                .lines()
                .filter(line -> line.matches("Node: \\S+, state: .*"))
                .count();
    }

    private void warnOfTwo(long members) {
        if (members == 2) {
            out.println("  A cluster of two stops when either node does."
                    + " 'bin/leveret add --witness' prevents that: see" + " docs/operating/clustering.md");
        }
    }
}

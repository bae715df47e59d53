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

/** Implements the commands of {@code bin/leveret}. Not thread-safe. */
final class LocalCluster {
    private static final int DEFAULT_NODE_COUNT = 3;
    private static final int TRAINING_STOP_SECONDS = 60;

    private final ClusterDirectory dir;
    private final ProcessManager processes;
    private final Installation installation;
    private final Map<String, String> env;
    private final SavedEnvironment currentSettings;
    private final PrintStream out;
    private final PrintStream err;

    LocalCluster(Path home, Path data, Map<String, String> env, PrintStream out, PrintStream err) {
        this.dir = new ClusterDirectory(data);
        this.processes = new ProcessManager(dir);
        this.installation = new Installation(home, data.resolve("lib"));
        this.env = env;
        this.currentSettings = SavedEnvironment.of(env, Path.of("").toAbsolutePath());
        this.out = out;
        this.err = err;
    }

    void up(OptionalInt requestedNodes, boolean hasWitness) throws IOException {
        prepareDirectory(requestedNodes, hasWitness);
        Launcher launcher = launcher(currentSettings);
        boolean isRunning = processNames().stream().anyMatch(processes::isRunning);
        if (isRunning
                && !currentSettings
                        .variables()
                        .equals(SavedEnvironment.of(Map.of(), currentSettings.directory())
                                .mergeWithSaved(settingsFile())
                                .variables())) {
            err.println(
                    "The settings differ from those of the last 'up'. Running processes get them at their next start.");
        }
        currentSettings.store(settingsFile());
        // The build that it trains may be about to be deleted.
        processes.stop(Launcher.TRAINING, TRAINING_STOP_SECONDS);
        installation.install(isRunning, err);
        List<LocalNode> nodes = dir.nodes();
        List<LocalNode> drained = new ArrayList<>();
        for (LocalNode node : nodes) {
            if (launcher.isDrained(node)) {
                drained.add(node);
            }
        }
        Progress progress = Progress.start(err, "starting " + String.join(", ", processNames()));
        for (LocalNode node : nodes) {
            launcher.launch(node);
        }
        launcher.launchAdmin();
        launcher.awaitAll(nodes.stream().filter(node -> !drained.contains(node)).toList(), progress);
        if (!installation.hasNodeCache()) {
            launcher.launchTraining();
            err.println("preparing this build for faster starts in the background, which takes a minute or two");
        }

        out.println("Leveret runs: " + dir.brokers().size() + " nodes and the admin. Data and logs: " + dir.path());
        nodes.forEach(this::printNode);
        warnIfTwoNodes(nodes.size());
        drained.forEach(node -> out.println(
                "  " + node + " is drained, and refuses clients until 'bin/leveretctl -n " + node + " revive'"));
        out.print("""
                  management UI   URL   (guest / guest)
                Try first: mirror every queue whose name begins with ha., then look at Queues in the management UI
                  curl -u guest:guest -H 'content-type: application/json' -X PUT URL/api/policies/%2F/ha-all \\
                       -d '{"pattern":"^ha\\\\.","definition":{"ha-mode":"all","ha-sync-mode":"automatic"},"apply-to":"queues"}'
                """.replace("URL", launcher.adminUrl()));
    }

    private void prepareDirectory(OptionalInt requestedNodes, boolean hasWitness) throws IOException {
        try {
            Files.createDirectories(dir.path());
        } catch (IOException e) {
            throw new LocalCommandException(
                    dir.path() + " cannot be created. Name another directory with --data or LEVERET_DATA");
        }
        if (!dir.hasCluster()) {
            dir.writeNodeCount(requestedNodes.orElse(DEFAULT_NODE_COUNT));
            if (hasWitness) {
                dir.add(true);
            }
        }
        int count = dir.brokers().size();
        if (requestedNodes.orElse(count) != count) {
            throw new LocalCommandException(dir.path() + " has a cluster of " + count + " nodes. Use --nodes " + count
                    + " and then 'add' or 'remove', or another --data");
        }
        if (hasWitness && dir.nodes().size() == count) {
            throw new LocalCommandException(
                    "the cluster in " + dir.path() + " has no witness. Use 'up' and then 'add --witness'");
        }
        // An earlier release left these directories readable by other users.
        for (String name : processNames()) {
            if (Files.isDirectory(dir.processDir(name))) {
                Files.setPosixFilePermissions(dir.processDir(name), PosixFilePermissions.fromString("rwx------"));
            }
        }
    }

    void add(boolean isWitness) throws IOException {
        LocalNode node = new LocalMembership(dir, processes, launcher(), out).add(isWitness);
        out.println(node + " has joined the cluster");
        printNode(node);
        warnIfTwoNodes(fetchMemberCount());
    }

    void remove(String name, boolean isForced) throws IOException {
        LocalNode node = dir.requireMember(name);
        new LocalMembership(dir, processes, launcher(), out).remove(node, isForced);
        out.println(node + " has left the cluster, and its data is deleted");
        warnIfTwoNodes(fetchMemberCount());
    }

    /** Stops all processes. Succeeds even if none is running, because scripts use it for cleanup. */
    void down() throws IOException {
        if (!dir.hasCluster()) {
            err.println("leveret: there is no cluster in " + dir.path() + ", so nothing was stopped");
            return;
        }
        processes.stop(Launcher.TRAINING, TRAINING_STOP_SECONDS);
        processes.stop(Launcher.ADMIN, LocalMembership.ADMIN_STOP_SECONDS);
        // Signal all nodes at the same time. Otherwise the last ones would lose the majority and wait for it.
        dir.nodes().forEach(node -> processes.find(node.name()).ifPresent(ProcessHandle::destroy));
        for (LocalNode node : dir.nodes()) {
            processes.stop(node.name(), LocalMembership.NODE_STOP_SECONDS);
        }
    }

    void status() throws IOException {
        dir.requireCluster();
        for (String name : processNames()) {
            out.println(name
                    + processes
                            .find(name)
                            .map(process -> " runs, process " + process.pid())
                            .orElse(" is stopped"));
        }
    }

    void kill(String name) throws IOException {
        processes.kill(resolveProcessToStop(name));
    }

    void stop(String name) throws IOException {
        processes.stop(resolveProcessToStop(name), LocalMembership.NODE_STOP_SECONDS);
    }

    /** Resolves the process to stop. Only warns if it is not running, because scripts stop it unconditionally. */
    private String resolveProcessToStop(String name) throws IOException {
        dir.requireCluster();
        String process =
                name.equals(Launcher.ADMIN) ? name : dir.requireMember(name).name();
        if (!processes.isRunning(process)) {
            err.println(process + " is not running in " + dir.path());
        }
        return process;
    }

    void start(String name) throws IOException {
        Launcher launcher = launcher();
        String process =
                name.equals(Launcher.ADMIN) ? name : dir.requireMember(name).name();
        if (processes.isRunning(process)) {
            err.println(process + " is already running");
        }
        if (name.equals(Launcher.ADMIN)) {
            launcher.launchAdmin();
            launcher.awaitAdmin();
            return;
        }
        LocalNode node = dir.requireMember(name);
        launcher.launch(node);
        if (!launcher.awaitStart(node)) {
            err.println(node + " runs, but is not ready yet. Its log is " + dir.logFile(node.name()));
        }
    }

    private Launcher launcher() throws IOException {
        dir.requireCluster();
        return launcher(currentSettings.mergeWithSaved(settingsFile()));
    }

    private Launcher launcher(SavedEnvironment settings) throws IOException {
        return new Launcher(dir, processes, installation, settings, dir.ensureSecretFile(env));
    }

    private Path settingsFile() {
        return dir.path().resolve("settings");
    }

    private List<String> processNames() throws IOException {
        List<String> names = new ArrayList<>();
        dir.nodes().forEach(node -> names.add(node.name()));
        names.add(Launcher.ADMIN);
        return names;
    }

    private void printNode(LocalNode node) {
        out.println("  " + node + "   "
                + (dir.isWitness(node) ? "witness" : "amqp://guest:guest@127.0.0.1:" + node.amqpPort()));
    }

    /** Gets the member count from a running node, as the data directory may be stale. Returns 0 if none is ready. */
    private long fetchMemberCount() throws IOException {
        Launcher launcher = launcher();
        for (LocalNode node : dir.nodes()) {
            if (launcher.isReady(node)) {
                return countMembers(launcher.runCtl(node, "cluster_status").output());
            }
        }
        return 0;
    }

    static long countMembers(String clusterStatus) {
        return clusterStatus
                .lines()
                .filter(line -> line.matches("Node: \\S+, state: .*"))
                .count();
    }

    private void warnIfTwoNodes(long memberCount) {
        if (memberCount == 2) {
            out.println("  A cluster of two stops when either node does."
                    + " 'bin/leveret add --witness' prevents that: see" + " docs/operating/clustering.md");
        }
    }
}

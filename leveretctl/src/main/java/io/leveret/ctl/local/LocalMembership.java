package io.leveret.ctl.local;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Adds nodes to the local cluster, and removes them. Not thread-safe. */
record LocalMembership(ClusterDirectory dir, ProcessManager processes, Launcher launcher, PrintStream out) {
    static final int NODE_STOP_SECONDS = 60;
    static final int ADMIN_STOP_SECONDS = 20;

    LocalNode add(boolean isWitness) throws IOException {
        requireReadyNode(dir.nodes().stream());
        LocalNode node = dir.add(isWitness);
        launcher.launch(node);
        launcher.await(node);
        restartAdminIfNeeded();
        return node;
    }

    /** Removes a node. A running node hands over its queues first; a stopped one is removed by forget_cluster_node. */
    void remove(LocalNode node, boolean isForced) throws IOException {
        if (dir.brokers().equals(List.of(node))) {
            throw new LocalCommandException(
                    node + " is the last node with queues. Use 'bin/leveret down', and delete " + dir.path());
        }
        LocalNode readyNode = requireReadyNode(dir.nodes().stream().filter(other -> !other.equals(node)));
        if (processes.isRunning(node.name())) {
            leave(node, isForced);
        } else {
            Launcher.Result result =
                    launcher.runCtl(readyNode, withForceFlag(isForced, "forget_cluster_node", node.fullName()));
            if (result.status() == 0) {
                out.print(result.output());
            } else if (!result.output().contains("not_a_cluster_node")) {
                // Fail unless the node is already gone, as it is after an interrupted earlier attempt.
                throw new LocalCommandException(result.output().strip());
            }
        }
        dir.markRemoved(node);
        preserveSetAsideMessages(node, dir.brokers().get(0));
        ClusterDirectory.deleteTree(dir.processDir(node.name()));
        restartAdminIfNeeded();
    }

    private void leave(LocalNode node, boolean isForced) throws IOException {
        // Stopping the node discards its transient messages, so synchronise the mirrors first.
        if (launcher.isReady(node) || launcher.isDrained(node)) {
            runStep(node, "revive", "drain", "--sync");
        }
        runStep(node, "start_app", "stop_app");
        runStep(node, "start_app", withForceFlag(isForced, "reset"));
        processes.stop(node.name(), NODE_STOP_SECONDS);
    }

    private void runStep(LocalNode node, String undoCommand, String... args) throws IOException {
        Launcher.Result result = launcher.runCtl(node, args);
        if (result.status() != 0) {
            throw new LocalCommandException(node + " stays in the cluster. "
                    + (result.output() + launcher.runCtl(node, undoCommand).output()).strip());
        }
        out.print(result.output());
    }

    private static String[] withForceFlag(boolean isForced, String... args) {
        return Stream.concat(Stream.of(args), Stream.of("--force").filter(flag -> isForced))
                .toArray(String[]::new);
    }

    private LocalNode requireReadyNode(Stream<LocalNode> nodes) {
        return nodes.filter(launcher::isReady)
                .findFirst()
                .orElseThrow(
                        () -> new LocalCommandException("no other node is ready. Start a majority of the nodes first"));
    }

    /** Saves the messages that a removed node holds for manual recovery, before its directory is deleted. */
    private void preserveSetAsideMessages(LocalNode node, LocalNode targetNode) throws IOException {
        List<Path> entries = ClusterDirectory.entries(setAsideDir(node));
        if (entries.stream().noneMatch(path -> Files.exists(path.resolve("messages")))) {
            return;
        }
        Path savedDir = Files.createTempDirectory(dir.removedDir(), "set-aside-" + node.number() + "-");
        for (Path path : entries) {
            Files.move(path, savedDir.resolve(path.getFileName()));
        }
        String target = shellQuote(setAsideDir(targetNode));
        out.println("The messages that " + node + " has set aside are in " + savedDir + ". To restore them:");
        out.println("  mkdir -p " + target + " && mv " + shellQuote(savedDir) + "/* " + target);
        out.println("  bin/leveretctl -n " + targetNode + " list_set_aside");
        out.println("  bin/leveretctl -n " + targetNode
                + " restore_set_aside --all     # or only some ids: a mirrored queue may still have its messages");
    }

    private Path setAsideDir(LocalNode node) {
        return dir.processDir(node.name()).resolve("data/set-aside");
    }

    private static String shellQuote(Path path) {
        return "'" + path.toString().replace("'", "'\\''") + "'";
    }

    /** Restarts the admin process to update its node list, if the listed nodes are now less than half the cluster. */
    private void restartAdminIfNeeded() throws IOException {
        List<String> adminNodes =
                Files.exists(launcher.adminNodesFile()) ? Files.readAllLines(launcher.adminNodesFile()) : List.of();
        long known = dir.brokers().stream()
                .filter(node -> adminNodes.contains(Integer.toString(node.number())))
                .count();
        if (processes.isRunning(Launcher.ADMIN) && 2 * known < dir.nodes().size()) {
            processes.stop(Launcher.ADMIN, ADMIN_STOP_SECONDS);
            launcher.launchAdmin();
            launcher.awaitAdmin();
        }
    }
}

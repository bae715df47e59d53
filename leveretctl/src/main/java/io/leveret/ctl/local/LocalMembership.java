package io.leveret.ctl.local;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Adds nodes to the local cluster, and takes them out. One thread. */
record LocalMembership(ClusterDirectory folder, ProcessManager processes, Launcher launcher, PrintStream out) {
    static final int NODE_STOP_SECONDS = 60;
    static final int ADMIN_STOP_SECONDS = 20;

    LocalNode add(boolean isWitness) throws IOException {
        readyAmong(folder.nodes().stream());
        LocalNode node = folder.add(isWitness);
        launcher.launch(node);
        launcher.await(node);
        followWithAdmin();
        return node;
    }

    /** A node that runs hands its queues over and leaves. One that does not run is forgotten. */
    void remove(LocalNode node, boolean isForced) throws IOException {
        if (folder.brokers().equals(List.of(node))) {
            throw new LocalCommandException(
                    node + " is the last node with queues. Use 'bin/leveret down', and delete " + folder.path());
        }
        LocalNode other = readyAmong(folder.nodes().stream().filter(each -> !each.equals(node)));
        if (processes.runs(node.name())) {
            leave(node, isForced);
        } else {
            Launcher.CommandResult said = launcher.ctl(other, words(isForced, "forget_cluster_node", node.fullName()));
            if (said.status() == 0) {
                out.print(said.text());
            } else if (!said.text().contains("not_a_cluster_node")) {
                // That error is none: an earlier attempt was interrupted after the node had left.
                throw new LocalCommandException(said.text().strip());
            }
        }
        folder.markRemoved(node);
        keepMessages(node, folder.brokers().get(0));
        ClusterDirectory.deleteTree(folder.of(node.name()));
        followWithAdmin();
    }

    private void leave(LocalNode node, boolean isForced) throws IOException {
        // The stop ends transient messages, so the mirrors must have them before.
        if (launcher.isReady(node) || launcher.isDrained(node)) {
            step(node, "revive", "drain", "--sync");
        }
        step(node, "start_app", "stop_app");
        step(node, "start_app", words(isForced, "reset"));
        processes.stop(node.name(), NODE_STOP_SECONDS);
    }

    private void step(LocalNode node, String undo, String... words) throws IOException {
        Launcher.CommandResult said = launcher.ctl(node, words);
        if (said.status() != 0) {
            throw new LocalCommandException(node + " stays in the cluster. "
                    + (said.text() + launcher.ctl(node, undo).text()).strip());
        }
        out.print(said.text());
    }

    private static String[] words(boolean isForced, String... words) {
        return Stream.concat(Stream.of(words), Stream.of("--force").filter(each -> isForced))
                .toArray(String[]::new);
    }

    private LocalNode readyAmong(Stream<LocalNode> nodes) {
        return nodes.filter(launcher::isReady)
                .findFirst()
                .orElseThrow(
                        () -> new LocalCommandException("no other node is ready. Start a majority of the nodes first"));
    }

    /** The folder of a removed node is deleted, but not the messages that it has set aside. */
    private void keepMessages(LocalNode node, LocalNode restorer) throws IOException {
        List<Path> entries = ClusterDirectory.entries(setAside(node));
        if (entries.stream().noneMatch(each -> Files.exists(each.resolve("messages")))) {
            return;
        }
        Path kept = Files.createTempDirectory(folder.removed(), "set-aside-" + node.number() + "-");
        for (Path each : entries) {
            Files.move(each, kept.resolve(each.getFileName()));
        }
        String target = quoted(setAside(restorer));
        out.println("The messages that " + node + " has set aside are in " + kept + ". To restore them:");
        out.println("  mkdir -p " + target + " && mv " + quoted(kept) + "/* " + target);
        out.println("  bin/leveretctl -n " + restorer + " list_set_aside");
        out.println("  bin/leveretctl -n " + restorer
                + " restore_set_aside --all     # or only some ids: a mirrored queue may still have its messages");
    }

    private Path setAside(LocalNode node) {
        return folder.of(node.name()).resolve("data/set-aside");
    }

    private static String quoted(Path path) {
        return "'" + path.toString().replace("'", "'\\''") + "'";
    }

    /** The admin learns the nodes at its start. It starts again only if a majority could run without any node that it knows. */
    private void followWithAdmin() throws IOException {
        List<String> given =
                Files.exists(launcher.knownToAdmin()) ? Files.readAllLines(launcher.knownToAdmin()) : List.of();
        long known = folder.brokers().stream()
                .filter(each -> given.contains(Integer.toString(each.number())))
                .count();
        if (processes.runs(Launcher.ADMIN) && 2 * known < folder.nodes().size()) {
            processes.stop(Launcher.ADMIN, ADMIN_STOP_SECONDS);
            launcher.launchAdmin();
            launcher.awaitAdmin();
        }
    }
}

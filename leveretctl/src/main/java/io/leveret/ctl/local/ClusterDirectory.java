package io.leveret.ctl.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The data directory of the local cluster. The file {@code nodes} has the highest number of a node, and {@code removed/N} says that
 * a lower one is free. Each process has a folder of its name. One thread.
 */
record ClusterDirectory(Path path) {
    private static final int SECRET_BYTES = 32;

    boolean hasCluster() {
        return Files.exists(path.resolve("nodes"));
    }

    void requireCluster() {
        if (!hasCluster()) {
            throw new LocalCommandException("there is no cluster in " + path + ". Run 'bin/leveret up' first");
        }
    }

    void create(int nodes) throws IOException {
        Files.writeString(path.resolve("nodes"), nodes + "\n");
    }

    List<LocalNode> nodes() throws IOException {
        Path file = path.resolve("nodes");
        String highest = Files.readString(file).strip();
        if (!highest.matches("[1-9]")) {
            throw new LocalCommandException(file + " must have the highest number of a node, from 1 to 9");
        }
        return IntStream.rangeClosed(1, Integer.parseInt(highest))
                .mapToObj(LocalNode::new)
                .filter(each -> !Files.exists(removal(each)))
                .toList();
    }

    /** The nodes that hold queues. */
    List<LocalNode> brokers() throws IOException {
        return nodes().stream().filter(each -> !isWitness(each)).toList();
    }

    LocalNode member(String name) throws IOException {
        requireCluster();
        LocalNode node = LocalNode.named(name);
        if (!nodes().contains(node)) {
            throw new LocalCommandException("the cluster has no " + node + ". 'bin/leveret status' shows its nodes");
        }
        return node;
    }

    boolean isWitness(LocalNode node) {
        return Files.exists(of(node.name()).resolve("witness"));
    }

    /** Takes the lowest free number. */
    LocalNode add(boolean isWitness) throws IOException {
        List<LocalNode> taken = nodes();
        LocalNode node = IntStream.rangeClosed(1, LocalNode.NUMBER_MAX)
                .mapToObj(LocalNode::new)
                .filter(each -> !taken.contains(each))
                .findFirst()
                .orElseThrow(() -> new LocalCommandException("a local cluster can have at most 9 nodes"));
        Files.createDirectories(of(node.name()));
        if (isWitness) {
            Files.writeString(of(node.name()).resolve("witness"), "");
        }
        if (!Files.deleteIfExists(removal(node))) {
            create(node.number());
        }
        return node;
    }

    void markRemoved(LocalNode node) throws IOException {
        Files.createDirectories(removed());
        Files.writeString(removal(node), "");
    }

    Path removed() {
        return path.resolve("removed");
    }

    private Path removal(LocalNode node) {
        return removed().resolve(Integer.toString(node.number()));
    }

    /** The folder of a process. */
    Path of(String process) {
        return path.resolve(process);
    }

    Path log(String process) {
        return of(process).resolve("node.log");
    }

    /** The file with the cluster's secret. The first call stores the secret of the environment, or a random one. */
    Path secret(Map<String, String> environment) throws IOException {
        String given = environment.getOrDefault("LEVERET_SECRET", "").strip();
        String named = environment.getOrDefault("LEVERET_SECRET_FILE", "");
        if (!named.isEmpty()) {
            if (!Files.isReadable(Path.of(named))) {
                throw new LocalCommandException("LEVERET_SECRET_FILE: " + named + " cannot be read");
            }
            given = Files.readString(Path.of(named)).strip();
        }
        Path file = path.resolve("secret");
        if (!Files.exists(file) || Files.size(file) == 0) {
            byte[] random = new byte[SECRET_BYTES];
            new SecureRandom().nextBytes(random);
            Files.writeString(file, given.isEmpty() ? Base64.getEncoder().encodeToString(random) : given);
        }
        if (!given.isEmpty() && !given.equals(Files.readString(file).strip())) {
            throw new LocalCommandException("the cluster in " + path + " has another secret than LEVERET_SECRET_FILE or"
                    + " LEVERET_SECRET. Unset these, or use another --data");
        }
        return file;
    }

    /** The entries of a folder in the order of their names, or none if it does not exist. */
    static List<Path> entries(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.sorted().toList();
        }
    }

    static void deleteTree(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> all = Files.walk(folder)) {
                for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(each);
                }
            }
        }
    }
}

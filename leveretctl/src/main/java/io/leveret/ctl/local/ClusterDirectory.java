package io.leveret.ctl.local;

import io.leveret.model.settings.SecretFile;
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
 * The data directory of the local cluster. The file {@code nodes} holds the highest node number, and {@code removed/N}
 * marks a lower number as free. Each process has a subdirectory named after it. Not thread-safe.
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

    void writeNodeCount(int nodes) throws IOException {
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
                .filter(node -> !Files.exists(removalMarker(node)))
                .toList();
    }

    /** Returns the nodes that host queues, which excludes the vote-only witness nodes. */
    List<LocalNode> brokers() throws IOException {
        return nodes().stream().filter(node -> !isWitness(node)).toList();
    }

    LocalNode requireMember(String name) throws IOException {
        requireCluster();
        LocalNode node = LocalNode.fromName(name);
        if (!nodes().contains(node)) {
            throw new LocalCommandException("the cluster has no " + node + ". 'bin/leveret status' shows its nodes");
        }
        return node;
    }

    boolean isWitness(LocalNode node) {
        return Files.exists(processDir(node.name()).resolve("witness"));
    }

    /** Adds a node with the lowest free number. */
    LocalNode add(boolean isWitness) throws IOException {
        List<LocalNode> existing = nodes();
        LocalNode node = IntStream.rangeClosed(1, LocalNode.MAX_NUMBER)
                .mapToObj(LocalNode::new)
                .filter(candidate -> !existing.contains(candidate))
                .findFirst()
                .orElseThrow(() -> new LocalCommandException("a local cluster can have at most 9 nodes"));
        Files.createDirectories(processDir(node.name()));
        if (isWitness) {
            Files.writeString(processDir(node.name()).resolve("witness"), "");
        }
        if (!Files.deleteIfExists(removalMarker(node))) {
            writeNodeCount(node.number());
        }
        return node;
    }

    void markRemoved(LocalNode node) throws IOException {
        Files.createDirectories(removedDir());
        Files.writeString(removalMarker(node), "");
    }

    Path removedDir() {
        return path.resolve("removed");
    }

    private Path removalMarker(LocalNode node) {
        return removedDir().resolve(Integer.toString(node.number()));
    }

    Path processDir(String process) {
        return path.resolve(process);
    }

    Path logFile(String process) {
        return processDir(process).resolve("node.log");
    }

    /** Returns the cluster secret's file. The first call writes it, with the configured secret or a random one. */
    Path ensureSecretFile(Map<String, String> env) throws IOException {
        String configured = env.getOrDefault("LEVERET_SECRET", "").strip();
        String configuredFile = env.getOrDefault("LEVERET_SECRET_FILE", "");
        if (!configuredFile.isEmpty()) {
            if (!Files.isReadable(Path.of(configuredFile))) {
                throw new LocalCommandException("LEVERET_SECRET_FILE: " + configuredFile + " cannot be read");
            }
            configured = SecretFile.read(Path.of(configuredFile));
        }
        Path file = path.resolve("secret");
        if (!Files.exists(file) || Files.size(file) == 0) {
            byte[] random = new byte[SECRET_BYTES];
            new SecureRandom().nextBytes(random);
            Files.writeString(file, configured.isEmpty() ? Base64.getEncoder().encodeToString(random) : configured);
        }
        if (!configured.isEmpty() && !configured.equals(SecretFile.read(file))) {
            throw new LocalCommandException("the cluster in " + path + " has another secret than LEVERET_SECRET_FILE or"
                    + " LEVERET_SECRET. Unset these, or use another --data");
        }
        return file;
    }

    /** Lists a directory sorted by name. Returns an empty list if it does not exist. */
    static List<Path> entries(Path dir) throws IOException {
        if (!Files.isDirectory(dir)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.list(dir)) {
            return paths.sorted().toList();
        }
    }

    static void deleteTree(Path dir) throws IOException {
        if (Files.exists(dir)) {
            try (Stream<Path> paths = Files.walk(dir)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}

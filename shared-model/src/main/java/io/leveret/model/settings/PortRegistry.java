package io.leveret.model.settings;

import io.leveret.model.MemberAddress;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Assigns inter-node and metrics ports to nodes that share a host and a state directory, and lets the CLI find them by
 * name, as epmd does. A node that is alone keeps the default ports whatever its AMQP port is, because other hosts
 * expect it there. See docs/reference/ports.md.
 *
 * <p>The file is append-only, and a node's last line counts. A file lock serialises nodes that start together.
 */
public final class PortRegistry {
    public static final int METRICS_PORT = 15_692;

    private static final int AMQP_PORT = 5_672;

    /** With a higher offset, one node's link port would be the Raft port of another. */
    private static final int MAX_OFFSET = 8;

    private static final String MEMBERS = "LEVERET_INITIAL_MEMBERS";
    private static final Pattern LINE = Pattern.compile("(?m)^(\\S+) (\\S+) (\\S+) ([0-8]) ([0-9]{1,18}) (.*);$");

    private record Entry(String node, String host, String amqpPort, int offset, long pid, String dataDir) {
        Entry withOffset(int newOffset) {
            return new Entry(node, host, amqpPort, newOffset, pid, dataDir);
        }

        /** Whether the node has no data and is not starting, as after a failed start or a removal. */
        boolean isStale() {
            return !StateDirectory.hasData(dataDir) && ProcessHandle.of(pid).isEmpty();
        }

        /** The line feed ends any line that a crash has cut off, and the semicolon marks this one as complete. */
        String toLine() {
            return "\n" + node + " " + host + " " + amqpPort + " " + offset + " " + pid + " " + dataDir + ";";
        }
    }

    private PortRegistry() {}

    /** Returns the port offset of a node on this host, or null if the node is not registered. */
    public static @Nullable Integer findOffset(Map<String, String> vars, String node) {
        if (!vars.containsKey(StateDirectory.VARIABLE)) {
            return null;
        }
        try {
            Entry entry = parse(Files.readAllBytes(file(vars))).get(node);
            return entry == null ? null : entry.offset();
        } catch (IOException e) {
            // No node has started yet, or the caller is not the nodes' user. A node reports the error when it
            // registers.
            return null;
        }
    }

    /** Applies the registered ports of the node that the variables describe. */
    static void apply(Map<String, String> vars) {
        Integer offset = isEligible(vars) ? findOffset(vars, nodeName(vars)) : null;
        if (offset != null) {
            applyOffset(vars, offset);
        }
    }

    /**
     * Registers a starting node, and returns its variables with the assigned ports.
     *
     * @param isPortInUse tests a port of the cluster interface, to detect nodes with other state directories
     * @throws InvalidSettingsException if all offsets are taken
     */
    public static Map<String, String> register(Map<String, String> vars, IntPredicate isPortInUse) throws IOException {
        if (!isEligible(vars)) {
            return vars;
        }
        Files.createDirectories(file(vars).getParent());
        try (RandomAccessFile file = new RandomAccessFile(file(vars).toFile(), "rw")) {
            file.getChannel().lock();
            byte[] content = new byte[Math.toIntExact(file.length())];
            file.readFully(content);
            Map<String, Entry> entries = parse(content);
            Entry entry = assign(vars, entries, isPortInUse);
            if (!entry.equals(entries.get(entry.node()))) {
                file.write(entry.toLine().getBytes(StandardCharsets.UTF_8));
                file.getFD().sync();
            }
            Map<String, String> result = new HashMap<>(vars);
            applyOffset(result, entry.offset());
            return result;
        }
    }

    private static Entry assign(Map<String, String> vars, Map<String, Entry> entries, IntPredicate isPortInUse) {
        String node = nodeName(vars);
        String host =
                vars.getOrDefault("LEVERET_CLUSTER_INTERFACE", "127.0.0.1").strip();
        String amqpPort = vars.getOrDefault("LEVERET_AMQP_PORT", Integer.toString(AMQP_PORT))
                .replaceAll("\\s", "");
        String dataDir = Path.of(vars.getOrDefault("LEVERET_DATA", "").strip())
                .toAbsolutePath()
                .toString();
        boolean hasData = StateDirectory.hasData(dataDir);
        Entry own = entries.get(node);
        if (own != null && hasData) {
            return new Entry(node, host, amqpPort, own.offset(), own.pid(), dataDir);
        }
        Entry entry = new Entry(node, host, amqpPort, 0, ProcessHandle.current().pid(), dataDir);
        Set<Integer> taken = new HashSet<>();
        for (Entry other : entries.values()) {
            if (other.host().equals(host) && !other.node().equals(node)) {
                if (other.amqpPort().equals(amqpPort)) {
                    // The two cannot run together, so this node replaces the other, as after a rename.
                    return entry.withOffset(other.offset());
                }
                if (!other.isStale()) {
                    taken.add(other.offset());
                }
            }
        }
        // Peers know a node with data from before the registry by the default ports.
        return hasData ? entry : entry.withOffset(freeOffset(amqpPort, taken, isPortInUse));
    }

    private static int freeOffset(String amqpPort, Set<Integer> taken, IntPredicate isPortInUse) {
        String digits = amqpPort.substring(amqpPort.lastIndexOf(':') + 1);
        int preferred = digits.matches("[0-9]{1,5}") ? Integer.parseInt(digits) - AMQP_PORT : 0;
        if (preferred == 0 && taken.isEmpty()) {
            // Nothing suggests a second node, so a port that is in use must stop the start.
            return 0;
        }
        return IntStream.concat(IntStream.of(0, preferred), IntStream.rangeClosed(1, MAX_OFFSET))
                .filter(offset -> offset >= 0 && offset <= MAX_OFFSET && !taken.contains(offset))
                .filter(offset -> !isPortInUse.test(MemberAddress.CONTROL_PORT + offset))
                .findFirst()
                .orElseThrow(() -> new InvalidSettingsException(List.of(
                        MEMBERS + ": other nodes on this host have all automatic ports. Set this node's ports here")));
    }

    /** Whether the member list has only this node, without ports. DNS discovery needs the same port on all nodes. */
    private static boolean isEligible(Map<String, String> vars) {
        return vars.containsKey(StateDirectory.VARIABLE)
                && !vars.containsKey(PeerDiscoverySettings.DNS_VARIABLE)
                && vars.getOrDefault(MEMBERS, "").matches(Pattern.quote(nodeName(vars)) + "=[^,:]+");
    }

    private static void applyOffset(Map<String, String> vars, int offset) {
        if (offset == 0) {
            return;
        }
        vars.computeIfPresent(
                MEMBERS,
                (name, self) -> MemberAddress.parse(self).plusPortOffset(offset).toString());
        if (vars.getOrDefault("LEVERET_METRICS_TLS_PORT", "none").equals("none")) {
            vars.putIfAbsent("LEVERET_METRICS_PORT", Integer.toString(METRICS_PORT + offset));
        }
    }

    private static String nodeName(Map<String, String> vars) {
        return vars.getOrDefault("LEVERET_NODE_NAME", "");
    }

    private static Path file(Map<String, String> vars) {
        return Path.of(vars.getOrDefault(StateDirectory.VARIABLE, ""), "mnesia", "leveret-ports");
    }

    private static Map<String, Entry> parse(byte[] content) {
        Map<String, Entry> entries = new LinkedHashMap<>();
        Matcher line = LINE.matcher(new String(content, StandardCharsets.UTF_8));
        while (line.find()) {
            entries.put(
                    line.group(1),
                    new Entry(
                            line.group(1),
                            line.group(2),
                            line.group(3),
                            Integer.parseInt(line.group(4)),
                            Long.parseLong(line.group(5)),
                            line.group(6)));
        }
        return entries;
    }
}

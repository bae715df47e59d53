package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives each node of a cluster a machine of its own, as far as Linux can: a network namespace with its own address, and
 * a disk of limited size, and a wall clock that can be wrong. One more namespace joins them by a bridge. The tests and
 * their clients reach the nodes through it. Needs root, {@code ip}, {@code iptables}, {@code mount} with loop devices,
 * {@code mkfs.ext4} and {@code cc}.
 */
public final class Lab implements AutoCloseable {
    /** A test can fill it, and it shortens the journal. */
    static final int SMALL_DISK_MEGABYTES = 400;
    /** Enough for the default journal and free space limit. The image is sparse. */
    static final int LARGE_DISK_MEGABYTES = 6_000;

    private static final String SUBNET = "10.78.0.";
    private static final int TESTS = 254;
    private static final String PREFIX = "leveret-";
    private static final String SWITCH = PREFIX + "switch";
    private static final String UNSYNCED_FILE = "unsynced";

    private final int nodes;
    private final List<Path> disks = new ArrayList<>();
    private final Set<Path> frozen = new HashSet<>();
    private final Path clocks;
    private final Path powerCut;
    private final List<String> preloads = new ArrayList<>();
    private final List<Process> slowLinks = new ArrayList<>();

    private Lab(int nodes) throws IOException, InterruptedException {
        this.nodes = nodes;
        clocks = Files.createTempDirectory("leveret-clocks");
        preloads.add(Preload.library("wrong-clock", clocks).toString());
        powerCut = Preload.program("power-cut", clocks);
    }

    /** Fails the test on a machine that cannot have a lab. Disks need more. */
    public static void checkRequirements() throws Exception {
        Requirement.met(
                "root, ip and iptables are needed for network namespaces",
                "/bin/sh",
                "-c",
                "PATH=$PATH:/sbin:/usr/sbin; iptables -V && ip netns add leveret-0 && ip netns del leveret-0");
        Requirement.needs("cc", "/usr/bin/cc", "--version");
    }

    /** Builds the network. Removes what an interrupted run has left of it. */
    public static Lab of(int nodes) throws IOException, InterruptedException {
        Lab lab = new Lab(nodes);
        lab.removeNetwork();
        run("ip", "netns", "add", SWITCH);
        run("ip", "-n", SWITCH, "link", "add", "br0", "type", "bridge");
        run("ip", "-n", SWITCH, "link", "set", "br0", "up");
        run("ip", "link", "add", "leveret0", "type", "veth", "peer", "name", "tests", "netns", SWITCH);
        run("ip", "-n", SWITCH, "link", "set", "tests", "master", "br0", "up");
        run("ip", "addr", "add", SUBNET + TESTS + "/24", "dev", "leveret0");
        run("ip", "link", "set", "leveret0", "up");
        for (int node = 1; node <= nodes; node++) {
            String space = space(node);
            run("ip", "netns", "add", space);
            run("ip", "-n", space, "link", "add", "eth0", "type", "veth", "peer", "name", "p" + node, "netns", SWITCH);
            run("ip", "-n", SWITCH, "link", "set", "p" + node, "master", "br0", "up");
            run("ip", "-n", space, "addr", "add", SUBNET + node + "/24", "dev", "eth0");
            run("ip", "-n", space, "link", "set", "lo", "up");
            run("ip", "-n", space, "link", "set", "eth0", "up");
            lab.setClock(node, Duration.ZERO);
        }
        return lab;
    }

    /**
     * Gives the traffic between nodes a round trip of 30 ms, 100 Mbit/s per sender and 0.5 % loss, and adds 10 ms to each
     * fsync. Clients keep their fast network. Needs TUN devices. Call it once, before the nodes start.
     */
    public void slowDown() throws IOException, InterruptedException {
        preloads.add(Preload.library("slow-disk", clocks).toString());
        String program = Preload.program("slow-link", clocks).toString();
        for (int node = 1; node <= nodes; node++) {
            String space = space(node);
            Process link = start("ip", "netns", "exec", space, program, "slow0", "eth0", "15", "100", "5");
            slowLinks.add(link);
            assertThat(link.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("ready");
            // Packets arrive on eth0, although the route back is through slow0.
            run("ip", "netns", "exec", space, "sh", "-c", "echo 2 >/proc/sys/net/ipv4/conf/all/rp_filter");
            run("ip", "-n", space, "link", "set", "slow0", "up");
            for (int other : others(node)) {
                run("ip", "-n", space, "route", "add", address(other), "dev", "slow0", "src", address(node));
            }
        }
    }

    private static String space(int node) {
        return PREFIX + node;
    }

    String address(int node) {
        return SUBNET + node;
    }

    /** The words before a command that runs on the node's machine. The process keeps its id. */
    List<String> on(int node) {
        return List.of(
                "ip",
                "netns",
                "exec",
                space(node),
                "env",
                "LD_PRELOAD=" + String.join(":", preloads),
                "WRONG_CLOCK=" + clocks.resolve(space(node)));
    }

    /** Makes the node's wall clock jump, so that it has this error from now on. */
    public void setClock(int node, Duration error) throws IOException {
        // The node has mapped the file, and must see it change.
        try (FileChannel file =
                FileChannel.open(clocks.resolve(space(node)), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            ByteBuffer seconds = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
            file.write(seconds.putLong(error.toSeconds()).flip());
        }
    }

    /** Gives the node a disk of its own at this directory, which must exist. */
    void mountDisk(Path directory, int megabytes) throws IOException, InterruptedException {
        run("truncate", "-s", megabytes + "M", image(directory));
        run("mkfs.ext4", "-q", image(directory));
        mount(directory);
        run("rmdir", directory.resolve("lost+found").toString());
        disks.add(directory);
    }

    /** Replaces the disk with an empty one of the same size. The node must have ended. */
    public void replaceDisk(Path directory) throws IOException, InterruptedException {
        Path image = Path.of(image(directory));
        int megabytes = (int) (Files.size(image) >> 20);
        run("umount", directory.toString());
        disks.remove(directory);
        Files.delete(image);
        mountDisk(directory, megabytes);
    }

    /** Makes all disks lose what was not synced, and checks that they do. The nodes must have ended. */
    public void cutPower() throws IOException, InterruptedException {
        for (Path disk : disks) {
            Files.writeString(disk.resolve(UNSYNCED_FILE), "lost");
            run(powerCut.toString(), disk.toString());
        }
        for (Path disk : disks) {
            run("umount", disk.toString());
            mount(disk);
            Path unsynced = disk.resolve(UNSYNCED_FILE);
            assertThat(unsynced.toFile().length()).as("bytes in %s", unsynced).isZero();
            Files.deleteIfExists(unsynced);
        }
    }

    private static void mount(Path directory) throws IOException, InterruptedException {
        run("mount", "-o", "loop", image(directory), directory.toString());
    }

    private static String image(Path directory) {
        return directory + ".disk";
    }

    private static String keptImage(Path directory) {
        return directory + ".kept";
    }

    /** Whoever writes to the disk waits, until {@link #thawDisk}. Not even a signal ends such a process. */
    public void freezeDisk(Path directory) throws IOException, InterruptedException {
        run("fsfreeze", "--freeze", directory.toString());
        frozen.add(directory);
    }

    /** The disk answers again, if it did not. */
    public void thawDisk(Path directory) throws IOException, InterruptedException {
        if (frozen.remove(directory)) {
            run("fsfreeze", "--unfreeze", directory.toString());
        }
    }

    /** Notes what the disk has now, for {@link #forget}. */
    public void remember(Path directory) throws IOException, InterruptedException {
        freezeDisk(directory);
        try {
            run("cp", "--sparse=always", image(directory), keptImage(directory));
        } finally {
            thawDisk(directory);
        }
    }

    /**
     * The disk loses everything that was written since {@link #remember}, also what it had reported as durable. The node
     * must have ended.
     */
    public void forget(Path directory) throws IOException, InterruptedException {
        run("umount", directory.toString());
        run("mv", keptImage(directory), image(directory));
        mount(directory);
    }

    /** The node no longer receives packets from the other. */
    public void cut(int node, int other) throws IOException, InterruptedException {
        dropRule("-A", node, other);
    }

    private void dropRule(String action, int node, int other) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(on(node));
        command.addAll(List.of("iptables", "-w", action, "INPUT", "-s", address(other), "-j", "DROP"));
        run(command.toArray(String[]::new));
    }

    /** The node and all others no longer receive packets from each other. Clients still reach it. */
    public void isolate(int node) throws IOException, InterruptedException {
        for (int other : others(node)) {
            cut(node, other);
            cut(other, node);
        }
    }

    /** Undoes one {@link #isolate}. Others that overlap with it stay. */
    public void reconnect(int node) throws IOException, InterruptedException {
        for (int other : others(node)) {
            dropRule("-D", node, other);
            dropRule("-D", other, node);
        }
    }

    public int[] others(int node) {
        return IntStream.rangeClosed(1, nodes).filter(each -> each != node).toArray();
    }

    /** All nodes receive all packets again. */
    public void join() throws IOException, InterruptedException {
        for (int node = 1; node <= nodes; node++) {
            List<String> command = new ArrayList<>(on(node));
            command.addAll(List.of("iptables", "-w", "-F", "INPUT"));
            run(command.toArray(String[]::new));
        }
    }

    private void removeNetwork() throws IOException, InterruptedException {
        // Before the namespace of its other end: the kernel would remove it, too, but some time later.
        if (run("ip", "-o", "link", "show").contains(" leveret0@")) {
            run("ip", "link", "del", "leveret0");
        }
        String present = run("ip", "netns", "list");
        for (String line : present.lines().toList()) {
            String space = line.split(" ")[0];
            if (space.startsWith(PREFIX)) {
                run("ip", "netns", "del", space);
            }
        }
    }

    /** The nodes must have ended. */
    @Override
    public void close() throws IOException, InterruptedException {
        slowLinks.forEach(Process::destroy);
        for (Path disk : disks) {
            thawDisk(disk);
            run("umount", "--lazy", disk.toString());
            Files.deleteIfExists(Path.of(image(disk)));
            Files.deleteIfExists(Path.of(keptImage(disk)));
        }
        removeNetwork();
        try (Stream<Path> files = Files.list(clocks)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(clocks);
    }

    private static Process start(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
        return builder.start();
    }

    public static String run(String... command) throws IOException, InterruptedException {
        Process process = start(command);
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS))
                .as("%s ends", String.join(" ", command))
                .isTrue();
        assertThat(process.exitValue())
                .as("%s: %s", String.join(" ", command), output)
                .isZero();
        return output;
    }
}

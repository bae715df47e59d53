package io.leveret.system.operator;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Lab;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The processes and the network of three nodes, which an operator and a {@link Mishap} change at the same time. It
 * writes down each step with the time of day, as the logs have it. Thread-safe.
 */
final class Machines implements AutoCloseable {
    static final List<Integer> NODES = List.of(1, 2, 3);

    private static final Map<String, String> SETTINGS = Map.of("LEVERET_DISK_FREE_LIMIT", "20MB");

    /** How nodes with an empty data directory find their cluster. */
    enum Formation {
        /** The first node has no settings for that, and the others have {@code LEVERET_JOIN}. */
        JOIN,
        /** Each node has the list of all. */
        LIST
    }

    private final Formation formation;
    private final Lab lab;
    private final Cluster cluster;
    private @Nullable SecondSite secondSite;
    private final List<String> steps = new ArrayList<>();
    /** The nodes that the operator has started, and not stopped since. */
    private final Set<Integer> wanted = new HashSet<>();

    private final Set<Integer> crashed = new HashSet<>();
    private final Set<Integer> withoutSettings = new HashSet<>();
    /** Has a node twice while two partitions overlap. */
    private final List<Integer> isolated = new ArrayList<>();

    Machines(Formation formation) throws IOException, InterruptedException {
        this.formation = formation;
        lab = Lab.of(NODES.size());
        cluster = Cluster.unstarted("operator", NODES.size(), SETTINGS, lab);
    }

    Cluster cluster() {
        return cluster;
    }

    /** Starts a passive cluster that follows this one. */
    void addSecondSite() throws IOException, InterruptedException {
        secondSite = new SecondSite(this);
        secondSite.follow();
    }

    Optional<SecondSite> secondSite() {
        return Optional.ofNullable(secondSite);
    }

    Formation formation() {
        return formation;
    }

    static List<Integer> others(int node) {
        return NODES.stream().filter(each -> each != node).toList();
    }

    synchronized void says(String step) {
        steps.add("  %1$tT.%1$tL  %2$s".formatted(LocalTime.now(ZoneId.systemDefault()), step));
    }

    /** The steps since the last call. */
    synchronized String takeSteps() {
        String all = String.join("\n", steps);
        steps.clear();
        return all;
    }

    /** Whether {@link #start} on an empty directory founds a cluster. */
    boolean isFounder(int node) {
        return formation == Formation.JOIN && node == 1;
    }

    /** Whether the settings of the node's present process name no other node. */
    synchronized boolean isWithoutSettings(int node) {
        return withoutSettings.contains(node);
    }

    void start(int node) throws IOException {
        start(node, isFounder(node));
    }

    /** @param isAlone whether its settings name no other node, also after a crash */
    synchronized void start(int node, boolean isAlone) throws IOException {
        says("start rabbit" + node + (isAlone ? ", whose settings name no other node" : ""));
        wanted.add(node);
        crashed.remove(node);
        withoutSettings.remove(node);
        if (isAlone) {
            withoutSettings.add(node);
            cluster.launchAlone(node);
        } else if (formation == Formation.JOIN) {
            cluster.launchJoining(node, 1);
        } else {
            cluster.launch(node);
        }
    }

    /** Returns when the process has ended. Nothing but {@link #start} starts it again. */
    void stop(int node, boolean isGraceful) throws InterruptedException {
        synchronized (this) {
            says((isGraceful ? "stop" : "kill -9") + " rabbit" + node);
            wanted.remove(node);
        }
        if (isGraceful) {
            cluster.stop(node);
        } else {
            cluster.kill(node);
        }
    }

    /** Kills the node behind the operator's back, if it runs. */
    synchronized void crash(int node) throws InterruptedException {
        if (cluster.isRunning(node)) {
            says("rabbit" + node + " crashes (kill -9)");
            crashed.add(node);
            cluster.kill(node);
        }
    }

    /** Starts a crashed node, as a supervisor would, unless the operator has stopped or started it meanwhile. */
    synchronized void revive(int node) throws IOException {
        if (crashed.remove(node) && wanted.contains(node)) {
            start(node, isWithoutSettings(node));
        }
    }

    synchronized boolean isRunning(int node) {
        return cluster.isRunning(node);
    }

    synchronized boolean hasEndedByItself(int node) {
        return wanted.contains(node) && !crashed.contains(node) && !cluster.isRunning(node);
    }

    /** Why the node's last process has ended: its errors, and its last line. */
    String lastWords(int node) throws IOException {
        String log =
                Files.readString(cluster.directory().resolve("rabbit" + node + ".log"), StandardCharsets.ISO_8859_1);
        List<String> lines = log.substring(Math.max(0, log.lastIndexOf("starting " + Cluster.name(node))))
                .lines()
                .filter(each -> !each.startsWith("\t"))
                .toList();
        return Stream.concat(
                        lines.stream().filter(each -> each.contains(" ERROR ")),
                        lines.stream().skip(Math.max(0, lines.size() - 1)))
                .collect(Collectors.joining("\n"));
    }

    /** Copies the data directory as it is at one instant. */
    synchronized void snapshot(int node, Path to) throws Exception {
        says("take a snapshot of the disk of rabbit" + node);
        boolean isRunning = cluster.isRunning(node);
        if (isRunning) {
            cluster.signal(node, "STOP");
        }
        Directories.copy(cluster.data(node), to);
        if (isRunning) {
            cluster.signal(node, "CONT");
        }
    }

    synchronized void isolate(int node) throws IOException, InterruptedException {
        says("isolate rabbit" + node);
        isolated.add(node);
        lab.isolate(node);
    }

    synchronized void reconnect(int node) throws IOException, InterruptedException {
        lab.reconnect(node);
        isolated.remove(Integer.valueOf(node));
        says("reconnect rabbit" + node);
    }

    synchronized boolean isIsolated(int node) {
        return isolated.contains(node);
    }

    @Override
    public synchronized void close() throws IOException, InterruptedException {
        wanted.clear();
        if (secondSite != null) {
            secondSite.close();
        }
        cluster.close();
        lab.close();
    }
}

package io.leveret.system.faults;

import io.leveret.system.devices.Outage;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster while a fault strikes it. It writes down what was done, and when. Not thread-safe. */
final class Scene {
    static final int NODES = 3;

    /** The time in which a node was cut off from the others. */
    record Isolation(int node, long from, long to) {}

    /** What was done, and when by {@link System#nanoTime}. */
    record Event(long at, String text) {}

    private final BrokerCluster cluster;
    private final Lab lab;
    private final Random random;
    private final List<String> queues;
    private final List<Event> events = new ArrayList<>();
    private final List<Integer> killed = new ArrayList<>();
    private final List<Isolation> isolations = new ArrayList<>();
    private final List<Outage> outages = new ArrayList<>();
    private final Map<Integer, Long> frozenSince = new HashMap<>();
    private final Map<Integer, Long> cutOffSince = new HashMap<>();
    private final long begin = System.nanoTime();
    private int isolated;
    private long isolatedSince;

    Scene(BrokerCluster cluster, Lab lab, Random random, List<String> queues) {
        this.cluster = cluster;
        this.lab = lab;
        this.random = random;
        this.queues = queues;
    }

    Lab lab() {
        return lab;
    }

    List<String> queues() {
        return queues;
    }

    List<Isolation> isolations() {
        return isolations;
    }

    /** Returns the kills, freezes and partitions that have ended. */
    List<Outage> outages() {
        return outages;
    }

    private void endOutage(Map<Integer, Long> starts, int node) {
        Long from = starts.remove(node);
        if (from != null) {
            outages.add(new Outage(node, from, System.nanoTime()));
        }
    }

    String story() {
        return events.stream()
                .map(each -> "%6.1f s  %s".formatted((each.at() - begin) / 1e9, each.text()))
                .collect(Collectors.joining("\n"));
    }

    List<Event> events() {
        return events;
    }

    /** The nodes that ended though nobody killed them. */
    List<Integer> crashed() {
        return IntStream.rangeClosed(1, NODES)
                .filter(node -> !cluster.isRunning(node) && !killed.contains(node))
                .boxed()
                .toList();
    }

    void says(String event) {
        events.add(new Event(System.nanoTime(), event));
    }

    int any() {
        return 1 + random.nextInt(NODES);
    }

    int busiest() throws Exception {
        int[] led = new int[NODES + 1];
        int busiest = 1;
        for (String queue : queues) {
            int leader = cluster.leader(queue);
            led[leader]++;
            busiest = led[leader] > led[busiest] ? leader : busiest;
        }
        return busiest;
    }

    /** Lets the state last for some time. */
    void last(double fromSeconds, double toSeconds) {
        Pause.millis((long) (1000 * (fromSeconds + random.nextDouble() * (toSeconds - fromSeconds))));
    }

    void kill(int node) throws Exception {
        if (cluster.isRunning(node)) {
            says("kill -9 rabbit" + node);
            killed.add(node);
            long from = System.nanoTime();
            cluster.kill(node);
            outages.add(new Outage(node, from, System.nanoTime()));
        }
    }

    void stop(int node) throws Exception {
        says("stop rabbit" + node);
        killed.add(node);
        cluster.stop(node);
    }

    void start(int node) throws Exception {
        says("start rabbit" + node);
        killed.remove(Integer.valueOf(node));
        cluster.launch(node);
    }

    void freeze(int node) throws Exception {
        says("freeze rabbit" + node);
        frozenSince.putIfAbsent(node, System.nanoTime());
        cluster.signal(node, "STOP");
    }

    void thaw(int node) throws Exception {
        says("thaw rabbit" + node);
        cluster.signal(node, "CONT");
        endOutage(frozenSince, node);
    }

    void isolate(int node) throws Exception {
        says("isolate rabbit" + node);
        cutOffSince.putIfAbsent(node, System.nanoTime());
        lab.isolate(node);
        isolated = node;
        isolatedSince = System.nanoTime();
    }

    /** The node receives nothing from the others, which still receive from it. */
    void deafen(int node) throws Exception {
        says("rabbit" + node + " is deaf");
        cutOffSince.putIfAbsent(node, System.nanoTime());
        for (int other : lab.others(node)) {
            lab.cut(node, other);
        }
    }

    /** Cuts the link between the other two nodes, which both still reach this one. */
    void cutLinkOpposite(int node) throws Exception {
        int[] pair = lab.others(node);
        says("rabbit" + pair[0] + " and rabbit" + pair[1] + " do not reach each other");
        IntStream.of(pair).forEach(each -> cutOffSince.putIfAbsent(each, System.nanoTime()));
        lab.cut(pair[0], pair[1]);
        lab.cut(pair[1], pair[0]);
    }

    void join() throws Exception {
        if (isolated != 0) {
            isolations.add(new Isolation(isolated, isolatedSince, System.nanoTime()));
            isolated = 0;
        }
        says("all nodes reach each other");
        lab.join();
        IntStream.rangeClosed(1, NODES).forEach(node -> endOutage(cutOffSince, node));
    }

    void changePolicy() throws Exception {
        List<String> definitions = List.of(
                "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}",
                "{\"ha-mode\":\"exactly\",\"ha-params\":2,\"ha-sync-mode\":\"automatic\"}",
                "{\"ha-mode\":\"exactly\",\"ha-params\":1}",
                "{\"ha-mode\":\"nodes\",\"ha-params\":[\"" + cluster.nodeName(any())
                        + "\"],\"ha-sync-mode\":\"automatic\"}");
        String definition = definitions.get(random.nextInt(definitions.size()));
        try {
            cluster.policy("all", "^all\\\\.", definition);
            says("policy " + definition);
        } catch (AssertionError | IOException refused) {
            // No majority, or a node that has just died.
            says("no change of the policy: " + refused.getMessage());
        }
    }

    private Path ballast(int node) {
        return cluster.data(node).resolve("ballast");
    }

    void fillDisk(int node) throws IOException {
        says("the disk of rabbit" + node + " is full");
        byte[] block = new byte[1 << 20];
        try (var out = Files.newOutputStream(ballast(node), StandardOpenOption.CREATE)) {
            while (true) {
                out.write(block);
            }
        } catch (IOException full) {
            // That was the aim.
        }
    }

    /** Writes to the node's disk do not return, until {@link #thawDisk}. */
    void freezeDisk(int node) throws Exception {
        says("the disk of rabbit" + node + " hangs");
        lab.freezeDisk(cluster.data(node));
    }

    void thawDisk(int node) throws Exception {
        says("the disk of rabbit" + node + " answers");
        lab.thawDisk(cluster.data(node));
    }

    /** What the node writes from now on gets lost with {@link #killWithLoss}. */
    void lieAboutDisk(int node) throws Exception {
        says("the disk of rabbit" + node + " lies");
        lab.remember(cluster.data(node));
    }

    /** Kills the node. Its disk loses all that was written since {@link #lieAboutDisk}. */
    void killWithLoss(int node) throws Exception {
        kill(node);
        says("the disk of rabbit" + node + " has lost the last writes");
        lab.forget(cluster.data(node));
    }

    /** Kills all nodes, so that none notices another's end. Their disks lose what was not synced. */
    void cutPower() throws Exception {
        for (int node = 1; node <= NODES; node++) {
            freeze(node);
        }
        for (int node = 1; node <= NODES; node++) {
            kill(node);
        }
        lab.cutPower();
        says("all disks have lost what was not synced");
    }

    /** The node's wall clock jumps forward or back, by seconds or by hours. */
    void shiftClock(int node) throws IOException {
        long seconds = (long) Math.pow(10, 1 + 4 * random.nextDouble()) * (random.nextBoolean() ? 1 : -1);
        says("the clock of rabbit" + node + " is wrong by " + seconds + " s");
        lab.setClock(node, Duration.ofSeconds(seconds));
    }

    /** Undoes everything, and starts the nodes that were killed. */
    void heal() throws Exception {
        join();
        for (int node = 1; node <= NODES; node++) {
            lab.thawDisk(cluster.data(node));
            lab.setClock(node, Duration.ZERO);
            Files.deleteIfExists(ballast(node));
            if (cluster.isRunning(node)) {
                cluster.signal(node, "CONT");
            } else {
                cluster.launch(node);
            }
            endOutage(frozenSince, node);
        }
        says("healed");
    }
}

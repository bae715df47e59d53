package io.leveret.system.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.devices.Fleet;
import io.leveret.system.devices.Outage;
import io.leveret.system.endurance.BoundFiller;
import io.leveret.system.endurance.ResourceMonitor;
import io.leveret.system.endurance.Topology;
import io.leveret.system.endurance.Traffic;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.Pause;
import io.leveret.system.harness.Schedule;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs all protocols through random faults for a given time, with default settings. After each fault it accounts for every
 * message, and samples the nodes' resources. {@code docs/internals/testing.md} describes the rules and properties.
 */
@Tag("load")
@Order(Schedule.EARLY)
@ResourceLock(Schedule.LAB)
class EnduranceIT {
    private static final long SECONDS = 60 * Long.getLong("endurance.minutes", 3);
    private static final long SEED = Long.getLong("endurance.seed", 1);
    private static final long ROUND_SECONDS = Long.getLong("endurance.round.seconds", Math.min(180, SECONDS / 6));
    private static final boolean KEEPS_GOING = Boolean.getBoolean("endurance.keepGoing");
    /** In a shorter run, the write-ahead log, the backlog and the deduplication windows are still filling. */
    private static final boolean CHECKS_GROWTH = SECONDS >= 1_800;

    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(3);
    private static final Map<String, String> SETTINGS =
            Map.of("LEVERET_JAVA_OPTS", "-Xmx512m", "LEVERET_MQTT", "true", "LEVERET_STOMP", "true");

    private final Random random = new Random(SEED);
    private final List<String> problems = new ArrayList<>();
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final Map<String, Long> counts = new HashMap<>();
    private Lab lab;
    private Cluster cluster;
    private Topology topology;
    private Traffic traffic;
    private ResourceMonitor resources;
    private BoundFiller filler;
    private PrintStream summary;
    private PrintStream clientLog;
    private long startNanos;
    private int rounds;

    @Test
    void accountsForEveryMessageAndLevelsOff() throws Exception {
        Testbed.checkRequirements();
        lab = closeLater(Lab.of(Scene.NODES));
        cluster = closeLater(Cluster.startUntuned("endurance", Scene.NODES, SETTINGS, lab));
        summary = createFile("summary.txt");
        clientLog = createFile("clients.log");
        resources = new ResourceMonitor(cluster, createFile("samples.tsv"), this::report);
        filler = new BoundFiller(cluster);
        topology = new Topology(cluster);
        topology.declare();
        traffic = closeLater(new Traffic(cluster, random.nextLong(), clientLog));
        traffic.start();
        startNanos = System.nanoTime();
        report("seed " + SEED + ", for " + SECONDS + " s, in " + cluster.directory());
        try {
            runRounds();
            drain();
            assertThat(problems).isEmpty();
            report("PASSED " + rounds + " rounds: " + totals());
        } catch (Exception | AssertionError e) {
            saveEvidence(e);
            throw e;
        } finally {
            traffic.summary().forEach(this::report);
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable closeable : closeables) {
            closeable.close();
        }
    }

    private <T extends AutoCloseable> T closeLater(T closeable) {
        closeables.push(closeable);
        return closeable;
    }

    private void runRounds() throws Exception {
        awaitNone(topology::ungroupedQueues);
        if (CHECKS_GROWTH) {
            filler.fillTimeline();
            filler.advanceToSnapshot();
            report("the timeline and the Raft log have reached their bounds");
            assertThat(elapsed().toSeconds()).as("seconds of warm-up").isLessThan(SECONDS / 4);
        }
        List<MqttRound.Strike> faults = faultsThatSpareSurvivor();
        while (elapsed().toSeconds() < SECONDS * 3 / 4) {
            if (rounds % faults.size() == 0) {
                Collections.shuffle(faults, random);
            }
            runRound(faults.get(rounds % faults.size()), CHECKS_GROWTH);
        }
        if (CHECKS_GROWTH) {
            problems.addAll(resources.checkGrowth());
        } else {
            report("the run is too short to check growth");
        }
        runRound(this::cutPower, false);
        runRound(scene -> replaceHost(scene, HostReplacement.Way.SAME_NAME), false);
        List<MqttRound.Strike> restarts = List.of(
                scene -> replaceHost(scene, HostReplacement.Way.NEW_MEMBER),
                Fault.KILL_ALL::strike,
                scene -> RoutingFault.ROLLING_RESTART.strike(scene, this::awaitHealthy),
                Fault.KILL_IN_TURN::strike,
                Fault.ISOLATE_AND_KILL::strike,
                this::cutPower);
        for (int i = 0; elapsed().toSeconds() < SECONDS; i++) {
            runRound(restarts.get(i % restarts.size()), false);
        }
    }

    private void cutPower(Scene scene) throws Exception {
        scene.cutPower();
        count("power losses", 1);
    }

    private void replaceHost(Scene scene, HostReplacement.Way way) throws Exception {
        // The runbook ends with the check that any node can be lost.
        topology.mirrorToAllNodes(random);
        awaitHealthy();
        new HostReplacement(cluster, scene, pickVictim()).run(way, this::awaitHealthy);
        count("replaced hosts", 1);
    }

    private List<MqttRound.Strike> faultsThatSpareSurvivor() {
        MqttRound.Strike kill = scene -> {
            scene.kill(pickVictim());
            scene.last(0.5, 30);
        };
        MqttRound.Strike stop = scene -> {
            scene.stop(pickVictim());
            scene.last(0.5, 30);
        };
        MqttRound.Strike freeze = scene -> {
            scene.freeze(scene.any());
            scene.last(5, 40);
        };
        return Arrays.asList(
                kill,
                kill,
                stop,
                freeze,
                Fault.FREEZE_ALL::strike,
                Fault.HICCUPS::strike,
                Fault.ISOLATE::strike,
                Fault.DEAF::strike,
                Fault.PARTIAL::strike,
                Fault.FLAPPING::strike);
    }

    private int pickVictim() {
        return lab.others(ResourceMonitor.SURVIVOR)[random.nextInt(Scene.NODES - 1)];
    }

    /** @param alignsRaftLog whether to sample right after a snapshot, so that the log's size is the same in each sample */
    private void runRound(MqttRound.Strike fault, boolean alignsRaftLog) throws Exception {
        long endSeconds =
                Math.min(SECONDS, elapsed().toSeconds() + Math.round(ROUND_SECONDS * random.nextDouble(2, 4) / 3));
        boolean usesApply = ++rounds % 2 == 0;
        report("round " + rounds + ", with "
                + (usesApply ? topology.applyPolicy(random) : topology.editPolicy(random)));
        count("applies", usesApply ? 1 : 0);
        topology.rebalance();
        List<Outage> outages = strikeWithFleet(fault);

        long healedAt = System.currentTimeMillis();
        awaitHealthy();
        awaitNone(() -> traffic.stalledClients(healedAt));
        awaitNone(() -> traffic.overdueMessages(healedAt));
        awaitNone(topology::stuckQueues);
        report("recovered: " + totals());

        Pause.millis(1_000 * (endSeconds - elapsed().toSeconds()));
        if (alignsRaftLog) {
            filler.advanceToSnapshot();
            report("rabbit" + ResourceMonitor.SURVIVOR + " has taken a Raft snapshot");
        }
        outages.forEach(traffic::onOutage);
        checkpoint(healedAt);
        check(resources.sample(elapsed()));
    }

    /** Each round has a new fleet, because a fleet keeps its whole history. */
    private List<Outage> strikeWithFleet(MqttRound.Strike fault) throws Exception {
        try (Fleet fleet = new Fleet(cluster, Scene.NODES, random.nextLong())) {
            MqttRound round = new MqttRound(cluster, lab, fleet, random.nextLong());
            LocalTime start = LocalTime.now();
            try {
                check(round.run(fault));
            } finally {
                report("events since " + start + ":\n" + round.timeline());
                fleet.logLines().forEach(clientLog::println);
            }
            cluster.clearVhost();
            fleet.deleteRetained();
            count("QoS 2", fleet.exactlyOnceCount());
            return round.outages();
        }
    }

    private void drain() {
        traffic.drain();
        awaitNone(() -> traffic.overdueMessages(Long.MAX_VALUE));
        awaitNone(topology::nonEmptyQueues);
        checkpoint(Long.MAX_VALUE);
        assertThat(totals())
                .as("each rule has applied")
                .containsKeys("acked", "rejected", "delivery_limit", "expired", "maxlen", "discarded", "resent")
                .containsKeys("in order", "QoS 2", "applies", "power losses", "replaced hosts")
                .doesNotContainValue(0L);
    }

    private void count(String counter, long amount) {
        counts.merge(counter, amount, Long::sum);
    }

    private Map<String, Long> totals() {
        Map<String, Long> totals = new TreeMap<>(counts);
        totals.putAll(traffic.totals());
        return totals;
    }

    private void checkpoint(long millis) {
        check(traffic.checkpoint(millis));
        check(cluster.readNewErrors());
        for (int node = 1; node <= Scene.NODES; node++) {
            assertThat(cluster.isRunning(node)).as("rabbit%d is running", node).isTrue();
        }
    }

    private void awaitHealthy() {
        IntStream.rangeClosed(1, Scene.NODES).forEach(cluster::awaitUsable);
        awaitNone(topology::unsynchronisedQueues);
    }

    private static void awaitNone(Callable<List<String>> pending) {
        Awaitility.await()
                .atMost(RECOVERY_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(pending.call()).isEmpty());
    }

    private void check(List<String> found) {
        found.forEach(problem -> report("PROBLEM " + problem));
        problems.addAll(found);
        if (!KEEPS_GOING) {
            assertThat(found).isEmpty();
        }
    }

    /** Saves the state that ends with the processes. The thread dumps go to the nodes' logs. */
    private void saveEvidence(Throwable failure) {
        report("FAILED " + failure);
        traffic.checkpoint(0).forEach(this::report);
        try {
            for (int node = 1; node <= Scene.NODES; node++) {
                if (cluster.isRunning(node)) {
                    cluster.signal(node, "QUIT");
                }
            }
            for (String listing : List.of("queues", "consumers", "channels", "nodes", "diagnoses")) {
                Files.writeString(
                        cluster.directory().resolve(listing + ".json"),
                        cluster.api("GET", "/api/" + listing, "").body());
            }
        } catch (Exception e) {
            failure.addSuppressed(e);
        }
    }

    private PrintStream createFile(String name) throws IOException {
        return closeLater(new PrintStream(cluster.directory().resolve(name).toFile(), UTF_8));
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private void report(String text) {
        String line = "%tT (%d s) %s".formatted(LocalTime.now(), elapsed().toSeconds(), text);
        System.out.println(line);
        summary.println(line);
    }
}

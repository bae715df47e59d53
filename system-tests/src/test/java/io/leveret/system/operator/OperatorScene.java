package io.leveret.system.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.harness.Pause;
import io.leveret.system.operator.ClusterWatch.Excuse;
import io.leveret.system.operator.RoundQueues.Kind;
import io.leveret.system.workload.History;
import io.leveret.system.workload.LoadConsumer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/** A cluster while an {@link OperatorFault} strikes it: the steps that the operator can take. Not thread-safe. */
final class OperatorScene {
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("operator.patience", 150));
    private static final long LOOK_MILLIS = 150;

    private final Machines machines;
    private final Cluster cluster;
    private final ControlApi api;
    private final ClusterWatch watch;
    private final long seed;
    private final SplittableRandom random;
    private final int victim;
    private final Mishap mishap;
    private final RoundQueues queues;
    private final History history = new History();
    private final Losses losses;
    /** Directories that no node uses now, and that one will get back. */
    private final List<Path> spares = new ArrayList<>();

    private final List<String> deletedQueues = new ArrayList<>();
    private long restored;

    /** @param seed decides all that is left to chance */
    OperatorScene(Machines machines, ClusterWatch watch, OperatorFault fault, long seed) {
        this.machines = machines;
        this.watch = watch;
        this.seed = seed;
        cluster = machines.cluster();
        api = new ControlApi(cluster);
        random = new SplittableRandom(seed);
        // The first node is the special one, so it gets half of the faults.
        victim = maybe() ? 1 : anyOther(1);
        mishap = new Mishap(machines, victim, fault.steps(), random);
        queues = new RoundQueues(api, seed);
        losses = new Losses(history, watch::wasExcused);
    }

    Machines machines() {
        return machines;
    }

    ControlApi api() {
        return api;
    }

    ClusterWatch watch() {
        return watch;
    }

    RoundQueues queues() {
        return queues;
    }

    History history() {
        return history;
    }

    Losses losses() {
        return losses;
    }

    Mishap mishap() {
        return mishap;
    }

    int victim() {
        return victim;
    }

    /** How many messages were set aside, and have been restored. */
    long restored() {
        return restored;
    }

    boolean maybe() {
        return random.nextBoolean();
    }

    int anyOther(int node) {
        return Machines.others(node).get(random.nextInt(2));
    }

    /** A moment after which the mishap may begin. */
    void step() {
        mishap.step();
    }

    void last(double fromSeconds, double toSeconds) {
        step();
        Pause.millis((long) (1000 * random.nextDouble(fromSeconds, toSeconds)));
    }

    /**
     * Waits for the condition. One that fails, or whose node does not answer, is tried again.
     * The wait fails when it takes too long, or a node has ended by itself.
     */
    void await(String what, Callable<Boolean> condition) {
        List<Integer> ended = new ArrayList<>();
        Awaitility.await(what)
                .atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(LOOK_MILLIS))
                .failFast(() -> checkAlive(ended))
                .untilAsserted(() -> {
                    try {
                        assertThat(condition.call()).as(what).isTrue();
                    } catch (IOException e) {
                        throw new AssertionError(e);
                    }
                });
    }

    /** @param ended the nodes that had ended at the last call: the condition has had one look, and may have expected that */
    private void checkAlive(List<Integer> ended) throws IOException {
        for (int node : ended) {
            if (machines.hasEndedByItself(node)) {
                throw new AssertionError("ended by itself: rabbit" + node + "\n" + machines.lastWords(node));
            }
        }
        ended.clear();
        Machines.NODES.stream().filter(machines::hasEndedByItself).forEach(ended::add);
    }

    /** Runs leveretctl, and returns whether it has succeeded. */
    boolean ctl(int node, String... words) throws Exception {
        machines.says("rabbit" + node + ": " + String.join(" ", words));
        Cluster.Output output = cluster.ctl(node, words);
        if (output.code() != 0) {
            machines.says("  exit " + output.code() + ": "
                    + output.err().strip().lines().limit(2).toList());
        }
        return output.code() == 0;
    }

    /** Kills the node, or ends it gracefully, which takes longer. */
    void stop(int node) throws Exception {
        step();
        assertThat(machines.hasEndedByItself(node))
                .as("ended by itself: rabbit%d%n%s", node, machines.lastWords(node))
                .isFalse();
        machines.stop(node, random.nextInt(4) == 0);
    }

    void start(int node) throws IOException {
        step();
        machines.start(node);
    }

    /**
     * Starts a node that has no directory. A first node may be cut off meanwhile, so that it confirms messages alone.
     */
    void startEmpty(int node) throws Exception {
        if (!machines.isFounder(node)) {
            start(node);
        } else if (random.nextInt(3) == 0) {
            watch.excuse(node, Excuse.CANNOT_KNOW);
            start(node);
        } else {
            machines.isolate(node);
            serveAlone(node, Excuse.CANNOT_KNOW);
            machines.reconnect(node);
        }
    }

    /** Starts an empty node as a cluster of its own, whose clients declare their queues and get confirms. */
    void serveAlone(int node, Excuse excuse) throws Exception {
        watch.excuse(node, excuse);
        step();
        machines.start(node, true);
        await("rabbit" + node + " founds a cluster", () -> watch.isApart(node));
        long since = System.nanoTime();
        List<String> names =
                List.of(queues.name(Kind.AUTO, node), queues.name(Kind.QUORUM, node), queues.name(Kind.LATE, node));
        for (String queue : names) {
            await("rabbit" + node + " declares " + queue, () -> {
                queues.declare(node, queue);
                return true;
            });
        }
        await(
                "rabbit" + node + " confirms messages alone",
                () -> history.answered(History.Answer.ACK).stream()
                        .filter(each -> each.node == node && each.sent > since)
                        .map(each -> each.queue)
                        .collect(Collectors.toSet())
                        .containsAll(names));
    }

    void awaitMember(int node) throws Exception {
        await("rabbit" + node + " is a ready member", () -> watch.isMember(node));
        watch.endExcuse(node);
        machines.says("rabbit" + node + " is a ready member");
    }

    /** Waits until these nodes have ended by themselves. */
    void awaitRefusal(int node, int other) throws Exception {
        List<Integer> left = new ArrayList<>(List.of(node, other));
        await("the nodes refuse to start", () -> {
            for (int each : List.copyOf(left)) {
                if (machines.hasEndedByItself(each) && machines.lastWords(each).contains("does not belong to")) {
                    machines.says("rabbit" + each + " has refused to start");
                    machines.stop(each, false);
                    left.remove(Integer.valueOf(each));
                }
            }
            return left.isEmpty();
        });
    }

    /** Waits until each queue has a leader, and the mirrors that synchronise by themselves are in sync. */
    void awaitInSync() throws Exception {
        await("all queues have a leader and their mirrors", () -> {
            Map<String, JsonNode> listed = listQueues();
            for (String name : queues.all()) {
                JsonNode queue = listed.get(name);
                if (queue == null) {
                    assertThat(losses.mustExist(name)).as("%s is missing", name).isFalse();
                    continue;
                }
                JsonNode copies = queue.path("replication");
                long inSync = copies.path("replicas")
                        .valueStream()
                        .filter(each -> each.path("in_sync").asBoolean())
                        .count();
                if (!copies.path("leader_open").asBoolean()
                        || inSync <= Kind.of(name).mirrorsInSync()) {
                    throw new AssertionError(name + " has " + copies);
                }
            }
            return true;
        });
    }

    Map<String, JsonNode> listQueues() throws IOException, InterruptedException {
        Map<String, JsonNode> listed = new HashMap<>();
        api.get(1, "/queues").forEach(each -> listed.put(each.path("name").asString(), each));
        return listed;
    }

    /** Declares a queue that the node's snapshot does not know. */
    void declareLate(int node) throws Exception {
        await("rabbit" + node + " declares a queue", () -> {
            queues.declare(node, queues.name(Kind.LATE, node));
            return true;
        });
    }

    /** Deletes a queue while the node's right directory is away. Only the messages in that directory must come back. */
    void deleteQueue(Kind kind, int node) throws Exception {
        String queue = queues.name(kind, node);
        machines.says("delete the queue " + queue);
        losses.mayBeMissing(queue);
        deletedQueues.add(queue);
        await(queue + " is deleted", () -> {
            if (listQueues().containsKey(queue)) {
                api.send(node, "DELETE", "/queues/%2F/" + queue, "");
            }
            return true;
        });
    }

    /** Restores what any node has set aside. Returns whether there was nothing. */
    boolean restoreSetAside() throws Exception {
        boolean isNothing = true;
        for (int node : Machines.NODES) {
            JsonNode list = api.get(node, "/node/process/set-aside");
            if (!list.isEmpty()) {
                isNothing = false;
                long count = list.valueStream()
                        .mapToLong(each -> each.path("messages").asLong())
                        .sum();
                machines.says("rabbit" + node + " has set aside " + count + " messages of " + list.size() + " queues");
                restored += ctl(node, "restore_set_aside", "--all") ? count : 0;
            }
        }
        SecondSite site = machines.secondSite().orElse(null);
        if (site != null) {
            losses.rescued(site.rescue());
        }
        return isNothing;
    }

    /** What has reached the second site must outlive any disk of this one, unless the operator has deleted its queue. */
    void noteSecondCopies() throws IOException {
        SecondSite site = machines.secondSite().orElse(null);
        if (site != null) {
            Set<String> received = site.received();
            history.answered(History.Answer.ACK).stream()
                    .filter(each -> !deletedQueues.contains(each.queue) && received.contains(Losses.body(each)))
                    .forEach(losses::replicated);
        }
    }

    /**
     * Brings the messages of the node's former cluster to where they outlive its directory: to mirrors, or to a
     * consumer.
     */
    void saveForeignMessages(int node) throws Exception {
        mishap.finish();
        for (int each : Machines.NODES) {
            awaitMember(each);
        }
        await("nothing is set aside", this::restoreSetAside);
        awaitInSync();
        losses.mirrorsAreInSync();
        String late = queues.name(Kind.LATE, node);
        long now = System.nanoTime();
        try (LoadConsumer consumer = new LoadConsumer(cluster, node, List.of(late), history)) {
            consumer.start();
            await(
                    "the messages of " + late + " come back",
                    () -> history.undelivered().stream().noneMatch(each -> each.queue.equals(late) && each.sent < now));
        }
    }

    private Path spare(int node, String purpose) {
        Path spare = cluster.directory().resolve("rabbit" + node + "-" + purpose + "-" + seed);
        spares.add(spare);
        return spare;
    }

    Path snapshot(int node) throws Exception {
        Path copy = spare(node, "snapshot");
        machines.snapshot(node, copy);
        return copy;
    }

    /** Takes the directory from a node that is down, and returns where it is now. */
    Path takeDirectory(int node, String purpose) throws IOException {
        machines.says("take the folder of rabbit" + node + " away (" + purpose + ")");
        // A node that is killed early in its start has not made one yet.
        return Files.move(Files.createDirectories(cluster.data(node)), spare(node, purpose));
    }

    /** Stops the node, destroys its directory, and starts it on this one. */
    void restartOn(int node, Path directory) throws Exception {
        stop(node);
        watch.endExcuse(node);
        destroy(takeDirectory(node, "replaced"));
        machines.says("give rabbit" + node + " the folder " + directory.getFileName());
        Files.move(directory, cluster.data(node));
        spares.remove(directory);
        start(node);
    }

    void swapDirectories(int node, int other) throws IOException {
        machines.says("swap the folders of rabbit" + node + " and rabbit" + other);
        Path between = Files.move(cluster.data(node), cluster.directory().resolve("swapped"));
        Files.move(cluster.data(other), cluster.data(node));
        Files.move(between, cluster.data(other));
    }

    Map<Path, Long> checksums(int node) throws IOException {
        return Directories.checksums(cluster.data(node));
    }

    void destroy(Path directory) throws Exception {
        noteDestruction(directory);
        spares.remove(directory);
        Directories.delete(directory);
    }

    /**
     * Excuses the messages that are in this directory, or were in a queue that the operator has deleted, and on no
     * other disk.
     */
    void noteDestruction(Path directory) throws IOException {
        noteSecondCopies();
        Set<String> only = Directories.bodies(directory);
        history.answered(History.Answer.ACK).stream()
                .filter(each -> deletedQueues.contains(each.queue))
                .forEach(each -> only.add(Losses.body(each)));
        List<Path> disks = new ArrayList<>(spares);
        Machines.NODES.forEach(node -> disks.add(cluster.data(node)));
        for (Path disk : disks) {
            if (!disk.equals(directory) && Files.exists(disk)) {
                only.removeAll(Directories.bodies(disk));
            }
        }
        losses.destroyed(only);
        machines.says(
                "destroy " + directory.getFileName() + ", with " + only.size() + " messages that no other disk has");
    }
}

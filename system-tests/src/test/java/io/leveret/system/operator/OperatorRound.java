package io.leveret.system.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.operator.RoundQueues.Kind;
import io.leveret.system.workload.History;
import io.leveret.system.workload.LoadClient;
import io.leveret.system.workload.LoadConsumer;
import io.leveret.system.workload.LoadPublisher;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import tools.jackson.databind.JsonNode;

/**
 * One {@link OperatorFault} under load, and the checks after it. It leaves the cluster empty if all is good. Not
 * thread-safe.
 */
final class OperatorRound {
    private static final int TICK_MILLIS = 250;

    private final Machines machines;
    private final OperatorFault fault;
    private final ClusterWatch watch;
    private final OperatorScene scene;
    private final ControlApi api;
    private final RoundQueues queues;
    private final List<LoadPublisher> publishers = new ArrayList<>();
    private final List<LoadClient> clients = new ArrayList<>();
    private final ScheduledExecutorService binder =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "binder"));
    private final AtomicInteger bindings = new AtomicInteger();
    private final Set<String> confirmedBindings = ConcurrentHashMap.newKeySet();
    private final String exchange;

    OperatorRound(Machines machines, String clusterId, OperatorFault fault, long seed) {
        this.machines = machines;
        this.fault = fault;
        api = new ControlApi(machines.cluster());
        watch = new ClusterWatch(machines, api, clusterId);
        scene = new OperatorScene(machines, watch, fault, seed);
        queues = scene.queues();
        exchange = "bound." + seed;
    }

    /** Returns the problems, one sentence each. */
    List<String> run() throws Exception {
        List<String> problems = new ArrayList<>();
        machines.says("the round begins");
        watch.start();
        try {
            prepare();
            strike();
            recover();
            try {
                drain();
            } finally {
                problems.addAll(scene.losses().problems());
            }
            machines.says("all messages have come");
            awaitSecondSite();
            compareDefinitions();
            clear();
            awaitSecondSite();
        } catch (AssertionError | ConditionTimeoutException | TerminalFailureException | IOException e) {
            problems.add(e instanceof IOException ? e.toString() : String.valueOf(e.getMessage()));
            keepStatus();
        } finally {
            binder.shutdownNow();
            clients.forEach(LoadClient::close);
            watch.close();
        }
        problems.addAll(watch.problems());
        machines.secondSite().ifPresent(site -> problems.addAll(site.takeProblems()));
        return problems;
    }

    /** Writes what each node says now beside its log. */
    private void keepStatus() throws IOException, InterruptedException {
        for (int node : Machines.NODES) {
            List<String> answers = new ArrayList<>();
            for (String path : List.of("/node/process/members", "/node/process/set-aside", "/queues")) {
                try {
                    answers.add(api.get(node, path).toPrettyString());
                } catch (IOException e) {
                    answers.add(path + ": " + e);
                }
            }
            Files.write(machines.cluster().directory().resolve("rabbit" + node + ".status"), answers);
        }
    }

    String figures() {
        return "%d messages confirmed, %d destroyed by the operator, %d restored after they were set aside, %d repeated"
                        .formatted(
                                scene.history().confirmed(),
                                scene.losses().excused(),
                                scene.restored(),
                                scene.history().repeated())
                + machines.secondSite().map(SecondSite::takeFigures).orElse("");
    }

    private void prepare() throws Exception {
        List<String> declared =
                queues.all().stream().filter(scene.losses()::mustExist).toList();
        scene.await("the queues are declared", () -> {
            for (String queue : declared) {
                queues.declare(RoundQueues.home(queue), queue);
            }
            api.send(
                    1,
                    "PUT",
                    "/exchanges/%2F/" + exchange,
                    "{'type':'direct','durable':true,'auto_delete':false,'internal':false,'arguments':{}}");
            return true;
        });
        for (int node : Machines.NODES) {
            publishers.add(new LoadPublisher(machines.cluster(), node, "", queues.all(), 1, scene.history()));
            clients.add(new LoadConsumer(machines.cluster(), node, queues.names(Kind.BUSY), scene.history()));
        }
        clients.addAll(publishers);
        clients.forEach(each -> each.start(TICK_MILLIS));
        scene.await(
                "each queue has messages before its policy",
                () -> scene.history().answered(History.Answer.ACK).stream()
                        .map(each -> each.queue)
                        .toList()
                        .containsAll(declared));
        scene.await("the policies are set", () -> {
            queues.setPolicies();
            return true;
        });
        scene.awaitInSync();
        scene.losses().mirrorsAreInSync();
        awaitSecondSite();
        binder.scheduleWithFixedDelay(this::bind, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Keeps the definitions changing. It asks no node that may be a cluster of its own. */
    private void bind() {
        int number = bindings.incrementAndGet();
        int node = Machines.NODES.get(number % Machines.NODES.size());
        try {
            if (!watch.wasExcused(node)) {
                api.send(
                        node,
                        "POST",
                        "/bindings/%2F/e/" + exchange + "/e/amq.fanout",
                        "{'routing_key':'" + number + "','arguments':{}}");
                confirmedBindings.add(String.valueOf(number));
            }
        } catch (IOException unconfirmed) {
            // The binding may exist or not.
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void strike() throws Exception {
        machines.says("all mirrors are in sync, and the fault strikes rabbit" + scene.victim());
        scene.mishap().start();
        try {
            scene.last(0.2, 3);
            fault.strike(scene, scene.victim());
        } finally {
            scene.mishap().finish();
        }
    }

    private void recover() throws Exception {
        for (int node : Machines.NODES) {
            scene.awaitMember(node);
        }
        binder.shutdown();
        publishers.forEach(LoadPublisher::stopPublishing);
        scene.await("all publishes are answered", () -> publishers.stream().allMatch(LoadPublisher::isAnswered));
        scene.awaitInSync();
        awaitSecondSite();
        scene.noteSecondCopies();
    }

    private void awaitSecondSite() {
        machines.secondSite().ifPresent(site -> site.awaitEqual(scene));
    }

    private void drain() throws Exception {
        List<String> consumed = new ArrayList<>();
        scene.await("all confirmed messages come, and all queues are empty", () -> {
            Map<String, JsonNode> listed = scene.listQueues();
            // A restore may have declared further ones.
            List<String> fresh = listed.keySet().stream()
                    .filter(each -> !consumed.contains(each))
                    .toList();
            if (!fresh.isEmpty()) {
                consumed.addAll(fresh);
                LoadConsumer consumer = new LoadConsumer(machines.cluster(), 1, fresh, scene.history());
                clients.add(consumer);
                consumer.start();
            }
            boolean isRestored = scene.restoreSetAside();
            listed.forEach((name, queue) -> assertThat(queue.path("messages").asInt(-1))
                    .as("messages in %s", name)
                    .isZero());
            return isRestored && scene.losses().owed().isEmpty();
        });
    }

    private void compareDefinitions() throws Exception {
        scene.await("the last binding is answered", binder::isTerminated);
        scene.await("all nodes have the same members and definitions, with each confirmed binding", () -> {
            JsonNode first = api.get(1, "/definitions");
            for (int node : Machines.NODES) {
                assertThat(watch.isMember(node)).as("rabbit%d is ready", node).isTrue();
                assertThat(api.get(node, "/nodes").valueStream())
                        .as("the members that rabbit%d lists", node)
                        .map(each -> Cluster.number(each.path("name").asString()))
                        .containsExactlyInAnyOrderElementsOf(Machines.NODES);
                assertThat(api.get(node, "/definitions").toString())
                        .as("the definitions of rabbit%d and rabbit1", node)
                        .isEqualTo(first.toString());
            }
            assertThat(first.path("bindings")
                            .valueStream()
                            .map(each -> each.path("routing_key").asString())
                            .collect(Collectors.toSet())
                            .containsAll(confirmedBindings))
                    .as("%s has the confirmed bindings %s", first.path("bindings"), confirmedBindings)
                    .isTrue();
            return true;
        });
    }

    private void clear() throws Exception {
        clients.forEach(LoadClient::close);
        api.send(1, "DELETE", "/exchanges/%2F/" + exchange, "");
        scene.await("the queues are deleted", () -> {
            for (String queue : scene.listQueues().keySet()) {
                api.send(1, "DELETE", "/queues/%2F/" + queue, "");
            }
            return true;
        });
    }
}

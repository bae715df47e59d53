package io.leveret.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.devices.Fleet;
import io.leveret.system.devices.Outage;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Lab;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Runs a {@link Fleet} through one fault. It expects an empty vhost. Not thread-safe. */
final class MqttRound {
    private static final String SESSIONS = "amq.mqtt.sessions";
    private static final String RETAINED = "amq.mqtt.retained";

    private final BrokerCluster cluster;
    private final Fleet fleet;
    private final Scene scene;
    private final RoundWaiter waiter;
    private final List<String> problems = new ArrayList<>();

    interface Strike {
        void applyTo(Scene scene) throws Exception;
    }

    MqttRound(BrokerCluster cluster, Lab lab, Fleet fleet, long seed) {
        this.fleet = fleet;
        this.cluster = cluster;
        scene = new Scene(cluster, lab, new Random(seed), List.of());
        waiter = new RoundWaiter(Broker.LEVERET, cluster, scene, problems);
    }

    /** Returns the violations and timeouts. */
    List<String> run(MqttFault fault) throws Exception {
        return run(unused -> strike(fault, cluster.leader(SESSIONS), cluster.leader(RETAINED)));
    }

    /** Runs any fault, and returns the violations and timeouts. */
    List<String> run(Strike strike) throws Exception {
        fleet.start();
        awaitPublishing();
        waiter.awaitHealthy();
        scene.last(1, 3);
        long struck = System.nanoTime();
        strike.applyTo(scene);
        scene.crashed().forEach(node -> problems.add("rabbit" + node + " ended by itself"));
        scene.heal();
        waiter.awaitHealthy();
        awaitPublishing();
        waiter.await(
                "all device connections are closed",
                () -> assertThat(fleet.stopDevices()).isTrue());
        waiter.await(
                "the subscribers have everything",
                () -> assertThat(fleet.laggingSubscribers()).isEmpty());
        waiter.await("only the offline sessions remain, and no will", () -> {
            assertThat(fleet.stopSubscribers()).isTrue();
            fleet.endSessions();
            assertThat(sessionRecords()).isEqualTo(Fleet.OFFLINE_SESSIONS);
        });
        problems.addAll(fleet.verify(scene.outages()));
        waiter.await("no session remains", () -> assertThat(sessionRecords()).isZero());
        scene.says(fleet.summary(struck));
        scene.says(fleet.exactlyOnceSummary(scene.outages()));
        return problems;
    }

    private int sessionRecords() throws Exception {
        return cluster.get(RoundWaiter.QUEUES + "/" + SESSIONS).path("messages").asInt(-1);
    }

    private void strike(MqttFault fault, int sessionsLeader, int retainedLeader) throws Exception {
        scene.says("at %s, rabbit%d leads the sessions, and rabbit%d the retained messages"
                .formatted(LocalTime.now(), sessionsLeader, retainedLeader));
        int mirror = IntStream.generate(scene::any)
                .filter(node -> node != sessionsLeader && node != retainedLeader)
                .findFirst()
                .orElseThrow();
        switch (fault) {
            case KILL_SESSIONS_LEADER, KILL_MIRROR -> {
                scene.kill(fault == MqttFault.KILL_MIRROR ? mirror : sessionsLeader);
                awaitPublishing();
                waiter.await("the surviving nodes have sent the wills", fleet.dueWillsAssertion());
            }
            case KILL_RETAINED_LEADER -> {
                scene.kill(retainedLeader);
                scene.last(0.1, 3);
            }
            case FREEZE_SESSIONS_LEADER, FREEZE_MIRROR -> {
                scene.freeze(fault == MqttFault.FREEZE_MIRROR ? mirror : sessionsLeader);
                awaitTakeovers();
            }
            case ISOLATE_SESSIONS_LEADER, ISOLATE_MIRROR -> {
                scene.isolate(fault == MqttFault.ISOLATE_MIRROR ? mirror : sessionsLeader);
                awaitTakeovers();
            }
            default -> RoutingFault.valueOf(fault.name()).strike(scene, waiter::awaitHealthy);
        }
    }

    /** Lets a silent node return only after its devices have moved, and before or after its wills are due. */
    private void awaitTakeovers() {
        scene.last(1, 2);
        awaitPublishing();
        scene.last(0, 10);
    }

    private void awaitPublishing() {
        long since = System.nanoTime();
        waiter.await(
                "all steady devices publish",
                () -> assertThat(fleet.isPublishingSince(since)).isTrue());
    }

    /** Returns what the round has done so far, and when. */
    String timeline() {
        return scene.story();
    }

    List<Outage> outages() {
        return scene.outages();
    }

    boolean hasTimedOut() {
        return waiter.hasTimedOut();
    }
}

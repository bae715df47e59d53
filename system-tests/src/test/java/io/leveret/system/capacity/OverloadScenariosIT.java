package io.leveret.system.capacity;

import static io.leveret.system.capacity.MonitoredCluster.VICTIM;
import static io.leveret.system.capacity.Overload.KIB;
import static io.leveret.system.capacity.Overload.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.capacity.Overload.Client;
import io.leveret.system.capacity.Overload.QueueType;
import io.leveret.system.capacity.ThrottledClient.Pace;
import io.leveret.system.harness.Pause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Overloads three nodes with 256 MB each in one way at a time. {@link OverloadIT} combines these. */
@Timeout(600)
@Tag("load")
class OverloadScenariosIT {
    /** How long slow consumers read nothing. A node disconnects them after 30 seconds. */
    private static final int STALL_MILLIS = 5_000;

    /** The cluster of the previous test, if that passed. */
    private static @Nullable MonitoredCluster reusable;

    private MonitoredCluster cluster;
    private Overload load;

    @BeforeEach
    void start(TestInfo test) throws Exception {
        System.out.println(test.getDisplayName());
        cluster = reusable != null ? reusable : new MonitoredCluster("scenarios", Map.of());
        reusable = null;
        load = new Overload(cluster);
    }

    private void finish() throws Exception {
        load.finish();
        reusable = cluster;
    }

    @AfterEach
    void stop() throws Exception {
        if (load != null) {
            load.close();
        }
        if (cluster != null && reusable == null) {
            cluster.close();
        }
    }

    @AfterAll
    static void stopCluster() throws Exception {
        if (reusable != null) {
            reusable.close();
        }
    }

    private Fanout declare(String exchange, int queues, QueueType type, int leader) throws Exception {
        return load.declare(exchange, queues, List.of(type), List.of(leader));
    }

    /** Publishes through node 1, and requires an ack for each message. */
    private void publish(Fanout fanout, int connections, int messages, int bytes) throws Exception {
        int expected = fanout.confirmed() + connections * messages;
        List<Client> publishers = new ArrayList<>();
        for (int i = 0; i < connections; i++) {
            publishers.add(load.publish(fanout, 1, Pace.FAST, messages, bytes));
        }
        load.awaitDone("all publishes are answered", publishers);
        assertThat(fanout.confirmed()).as("%s", fanout).isEqualTo(expected);
    }

    @Test
    void emptyMessagesToAWideFanout() throws Exception {
        // The queues stay short, so only the copies in transit can fill the heap.
        load.setPolicy("wide", "{'max-length':1}");
        publish(declare("wide", 1_000, QueueType.PLAIN, 1), 200, 2, 0);
        finish();
    }

    @Test
    void largeMessagesToManyQuorumQueues() throws Exception {
        Fanout fanout = declare("catalogue", 100, QueueType.QUORUM, 1);
        publish(fanout, 1, 2, 2 * MIB);
        load.drain(fanout, 2);
        finish();
    }

    @Test
    void aPolicyMirrorsManyQueuesWithABacklog() throws Exception {
        Fanout fanout = declare("backlog", 400, QueueType.PLAIN, 1);
        publish(fanout, 1, 60, 10 * KIB);
        load.setPolicy("backlog", Overload.MIRROR_ALL);
        load.awaitInSync("backlog");
        load.drain(fanout, 1);
        finish();
    }

    @Test
    void aMirrorReturnsToManyQueues() throws Exception {
        Fanout fanout = declare("missed", 200, QueueType.MIRRORED, 1);
        cluster.stopVictim(true);
        publish(fanout, 1, 12, 100 * KIB);
        cluster.restartVictim();
        load.awaitInSync("missed");
        load.drain(fanout, 1);
        finish();
    }

    @ParameterizedTest(name = "{0} consumers on node {1}, {2} queues")
    @CsvSource({"FAST,1,30", "STALLED,1,30", "FAST,2,30", "STALLED,2,30", "STALLED,1,1"})
    void thirtyConsumersOfLargeMessages(Pace pace, int node, int queues) throws Exception {
        int count = 30;
        // A second message is read ahead while the first one waits for the socket.
        int messages = pace == Pace.STALLED ? 2 * count : count;
        // An exchange for each queue, so that no two queues share a body.
        List<Fanout> fanouts = new ArrayList<>();
        for (int i = 0; i < queues; i++) {
            fanouts.add(declare("videos" + i, 1, QueueType.PLAIN, 1));
            publish(fanouts.get(i), 1, messages / queues, 10 * MIB);
        }
        List<Client> consumers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Fanout fanout = fanouts.get(i % queues);
            consumers.add(load.consume(fanout, fanout.queues, node, pace));
        }
        load.awaitDone("the consumers have subscribed", consumers);
        if (pace == Pace.STALLED) {
            Pause.millis(STALL_MILLIS);
            consumers.forEach(each -> each.socket().resume());
        }
        fanouts.forEach(each -> load.awaitDelivered(each, List.of()));
        finish();
    }

    @Test
    void aStalledUploadDoesNotStarveOtherPublishers() throws Exception {
        Fanout fanout = declare("scans", 1, QueueType.PLAIN, 1);
        load.awaitUploading(List.of(load.publish(fanout, 1, Pace.STALLED, 1, 10 * MIB)));
        publish(fanout, 2, 1, 10 * MIB);
        load.drain(fanout, 1);
        finish();
    }

    @Test
    void anUnavailableQueueDoesNotStarveAHealthyOne() throws Exception {
        Fanout healthy = declare("healthy", 1, QueueType.PLAIN, 1);
        Fanout unavailable = declare("unavailable", 1, QueueType.PLAIN, VICTIM);
        // Its mirrors lack this message, so they are not promoted, and publishes wait for the leader's node.
        publish(unavailable, 1, 1, KIB);
        load.setPolicy("unavailable", "{'ha-mode':'all','ha-sync-mode':'manual'}");
        load.await(
                "the queue has mirrors",
                () -> assertThat(load.replicas("unavailable").get(0)).hasSize(3));
        cluster.stopVictim(false);
        List<Client> waiting = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            waiting.add(load.publish(unavailable, 1, Pace.FAST, 1, 8 * MIB));
        }
        load.awaitUploading(waiting);

        publish(healthy, 1, 3, 8 * MIB);
        assertThat(waiting)
                .as("the healthy queue overtakes the unavailable one")
                .anyMatch(each -> !each.task().isDone());

        cluster.restartVictim();
        load.awaitDone("the waiting publishes are answered", waiting);
        load.drain(healthy, 1);
        load.drain(unavailable, 1);
        finish();
    }
}

package io.leveret.system.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.capacity.Overload.Client;
import io.leveret.system.capacity.Overload.QueueType;
import io.leveret.system.capacity.OverloadPlan.Flow;
import io.leveret.system.capacity.ThrottledClient.Pace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Combines wide fanouts, large bodies, slow and stalled clients and a returning mirror, as an {@link OverloadPlan} says. No node
 * may exit or close a link, each queue must deliver every confirmed message, and a {@link Bystander} must not be disturbed. Each
 * round has a new cluster, so that its seed repeats it.
 */
@Tag("load")
class OverloadIT {
    @TestFactory
    Stream<DynamicTest> smallHeap() {
        // By default this heap accepts bodies of up to 16 MiB.
        String maxBody = String.valueOf(OverloadPlan.MAX_BODY_BYTES);
        return rounds("smallHeap", Map.of("LEVERET_JAVA_OPTS", "-Xmx256m", "LEVERET_MAX_MESSAGE_SIZE", maxBody));
    }

    @TestFactory
    Stream<DynamicTest> defaultHeap() {
        // The default of bin/run-node, which Cluster would lower.
        return rounds("defaultHeap", Map.of("LEVERET_JAVA_OPTS", "-Xmx2304m"));
    }

    private static Stream<DynamicTest> rounds(String method, Map<String, String> settings) {
        long first = Long.getLong("overload.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("overload.rounds", 2))
                .mapToObj(OverloadPlan::of)
                .map(plan -> DynamicTest.dynamicTest("seed " + plan.seed(), () -> run(method, settings, plan)));
    }

    private static void run(String method, Map<String, String> settings, OverloadPlan plan) {
        System.out.println(method + ", " + plan);
        try (MonitoredCluster cluster = new MonitoredCluster("overload-" + plan.seed(), settings);
                Overload load = new Overload(cluster)) {
            new Round(cluster, load, plan).run();
        } catch (Exception | AssertionError e) {
            String command = "mvn verify -Dit.test=OverloadIT#%s -Doverload.seed=%d -Doverload.rounds=1"
                    .formatted(method, plan.seed());
            throw new AssertionError("%s%n%s%nRepeat it with: %s".formatted(e, plan, command), e);
        }
    }

    private static final class Round {
        private final MonitoredCluster cluster;
        private final Overload load;
        private final OverloadPlan plan;
        private final Map<Fanout, Flow> flows = new LinkedHashMap<>();
        private final List<Client> stalledConsumers = new ArrayList<>();
        private final List<String> stalledQueues = new ArrayList<>();
        private List<Integer> runningNodes = MonitoredCluster.NODES;
        private int connections;

        Round(MonitoredCluster cluster, Overload load, OverloadPlan plan) {
            this.cluster = cluster;
            this.load = load;
            this.plan = plan;
        }

        void run() throws Exception {
            for (Flow flow : plan.flows()) {
                // A plain queue on a stopped node would have every publish to its exchange nacked.
                boolean avoidsVictim =
                        plan.hasRestart() && flow.isBacklog() && flow.types().contains(QueueType.PLAIN);
                List<Integer> leaders = new ArrayList<>(avoidsVictim ? List.of(1, 2) : MonitoredCluster.NODES);
                Collections.rotate(leaders, (int) (plan.seed() / 2 + flows.size()));
                flows.put(load.declare("flow" + flows.size(), flow.queues(), flow.types(), leaders), flow);
            }
            if (plan.hasRestart()) {
                cluster.stopVictim(plan.seed() % 4 == 1);
                runningNodes = List.of(1, 2);
            }
            stallUploads();
            load.awaitDone("the backlogs are published", startPublishers(true));
            if (plan.hasRestart()) {
                cluster.restartVictim();
                runningNodes = MonitoredCluster.NODES;
            }
            List<Client> publishers = startPublishers(false);
            for (Fanout fanout : flows.keySet()) {
                startConsumers(fanout);
            }
            load.awaitDone("all publishes are answered", publishers);
            load.awaitInSync("MIRRORED|QUORUM");
            verifyDeliveries();
            load.finish();
        }

        private int nextNode() {
            return runningNodes.get(connections++ % runningNodes.size());
        }

        private void stallUploads() throws Exception {
            Fanout any = flows.keySet().iterator().next();
            List<Client> uploads = new ArrayList<>();
            for (int i = 0; i < plan.stalledUploads(); i++) {
                uploads.add(load.publish(any, nextNode(), Pace.STALLED, 1, plan.stalledBytes()));
            }
            load.awaitUploading(uploads);
        }

        private List<Client> startPublishers(boolean isBacklog) throws Exception {
            List<Client> started = new ArrayList<>();
            for (Fanout fanout : flows.keySet()) {
                Flow flow = flows.get(fanout);
                for (int i = 0;
                        flow.isBacklog() == isBacklog && i < flow.publishers().count();
                        i++) {
                    started.add(
                            load.publish(fanout, nextNode(), flow.publishers().pace(), flow.messages(), flow.bytes()));
                }
            }
            return started;
        }

        /** The consumers divide the queues among them. Each stalled one takes a single queue, and a fast one has the rest. */
        private void startConsumers(Fanout fanout) throws Exception {
            OverloadPlan.Clients consumers = flows.get(fanout).consumers();
            int shares = Math.min(consumers.count(), fanout.queues.size());
            for (int i = 0; i < consumers.count(); i++) {
                int share = i % shares;
                List<String> queues = IntStream.range(0, fanout.queues.size())
                        .filter(index -> index % shares == share)
                        .mapToObj(fanout.queues::get)
                        .toList();
                if (consumers.pace() == Pace.STALLED) {
                    stalledQueues.add(queues.get(0));
                    stalledConsumers.add(load.consume(fanout, queues.subList(0, 1), nextNode(), Pace.STALLED));
                } else {
                    load.consume(fanout, queues, nextNode(), consumers.pace());
                }
            }
            if (consumers.pace() == Pace.STALLED) {
                load.consume(fanout, fanout.queues, nextNode(), Pace.FAST);
            }
        }

        /** A stalled consumer may hold back only the messages of its own queue. */
        private void verifyDeliveries() throws Exception {
            flows.keySet().forEach(fanout -> load.awaitDelivered(fanout, stalledQueues));
            load.disconnect(stalledConsumers);
            for (Fanout fanout : flows.keySet()) {
                load.awaitDelivered(fanout, List.of());
                assertThat(fanout.confirmed()).as("%s", fanout).isPositive();
            }
        }
    }
}

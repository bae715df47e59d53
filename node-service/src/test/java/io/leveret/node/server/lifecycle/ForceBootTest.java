package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.control.spi.MemberControl.ResetMode;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ForceBootTest extends WholeNodesTest {
    @Test
    void theSurvivorServesWhatItHasAndTheOtherNodeBringsTheRest() throws Exception {
        Node a = new Node("a", Map.of("LEVERET_PAUSE_AFTER_SECONDS", "3"));
        Node b = new Node("b", Map.of("LEVERET_PAUSE_AFTER_SECONDS", "3"), a);
        atOnce(NodeProcess::startBroker, a, b);
        b.fill("ha.unsynced");
        b.fill("lonely");
        a.store()
                .submit(new DefinitionChange.PutPolicy(new PolicyDefinition(
                        new VhostName("/"),
                        "ha",
                        "^ha",
                        ApplyTo.QUEUES,
                        0,
                        Map.of("ha-mode", "all", "ha-promote-on-failure", "when-synced"))))
                .toCompletableFuture()
                .get();
        b.fill("ha.synced");
        b.fill("ha.again");
        await().until(() -> a.store().cluster().load(a.address.name()).replicas() == 3);

        // Node b keeps running, and learns of the forced start only when a listens again.
        a.process.stopBroker();
        await().until(() -> b.process.state().equals("paused"));
        a.server.close();
        a.process.forceBoot();
        a.process.startBroker();
        assertThat(report(a))
                .containsExactly(
                        "ha.again INCOMPLETE 200 0",
                        "ha.synced INCOMPLETE 200 0",
                        "ha.unsynced INCOMPLETE 0 0",
                        "lonely UNAVAILABLE 0 0");
        a.fill("ha.unsynced");
        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < 50; i++) {
                assertThat(channel.basicGet("ha.synced", true)).isNotNull();
            }
            channel.queueDelete("ha.again");
            channel.queueDeclare("ha.again", true, false, false, null);
        }
        a.listen();

        await().untilAsserted(() -> assertThat(report(b))
                .containsExactly(
                        "ha.again ABANDONED 0 200",
                        "ha.synced MERGED 0 0",
                        "ha.unsynced MERGED 200 0",
                        "lonely RESTORED 200 0"));
        a.awaitMembers("a", "b");
        try (Connection connection = a.connect()) {
            Channel channel = connection.createChannel();
            assertThat(channel.messageCount("ha.again")).isZero();
            assertThat(channel.messageCount("ha.synced")).isEqualTo(MESSAGES - 50);
            assertThat(channel.messageCount("ha.unsynced")).isEqualTo(2 * MESSAGES);
        }
        a.expectAll("lonely");
        assertThat(b.ask("GET", "/node/process/force_boot", "").body()).contains("\"abandoned\":200");

        bothAreForcedAndOneIsForgotten(a, b);
    }

    private void bothAreForcedAndOneIsForgotten(Node a, Node b) throws Exception {
        a.process.stopBroker();
        await().until(() -> b.process.state().equals("paused"));
        b.process.stopBroker();
        b.process.forceBoot();
        assertThat(a.ask("DELETE", "/node/process/members/b", "").body()).contains("is not forgotten", "lonely");
        assertThat(a.ask("DELETE", "/node/process/members/b?lose=anything", "").statusCode())
                .isEqualTo(200);
        a.process.startBroker();
        a.awaitMembers("a");
        a.expectAll("ha.unsynced");
        assertThat(report(a)).contains("lonely DELETED 0 0");

        assertThatThrownBy(b.process::forceBoot).hasMessageContaining("a is still serving this cluster");
        assertThatThrownBy(b.process::startBroker).hasMessageContaining("has split the cluster");
        a.process.stopBroker();
        b.process.startBroker();
        b.expectAll("lonely");
    }

    @Test
    void twoOfThreeNodesThatComeBackTogetherReturnToTheSurvivor() throws Exception {
        Node a = new Node("a", Map.of());
        Node b = new Node("b", Map.of(), a);
        Node c = new Node("c", Map.of(), a);
        atOnce(NodeProcess::startBroker, a, b, c);
        a.ask("PUT", "/policies/%2F/ha", "{'pattern':'^ha','definition':{'ha-mode':'all','ha-sync-mode':'automatic'}}");
        b.fill("ha.orders");
        c.fill("lonely");
        a.process.stopBroker();
        b.fill("ha.orders");

        // Both are paused, as by a broken switch, and then find each other.
        pause(b, c);
        a.server.close();
        a.process.forceBoot();
        a.process.startBroker();
        a.fill("ha.orders");
        List<RatisMetadataStore> paused = List.of(b.store(), c.store());
        a.listen();
        paused.forEach(each -> each.suspend(false));
        expectMerged(a, 3 * MESSAGES);

        // Both are down, and start together.
        a.process.stopBroker();
        b.fill("ha.orders");
        pause(b, c);
        atOnce(NodeProcess::stopBroker, b, c);
        a.process.forceBoot();
        a.process.startBroker();
        expectNoResetOfTheSurvivor(a);
        assertThatThrownBy(() -> c.process.memberControl().reset(ResetMode.SAVING))
                .hasMessageContainingAll("keeps its data", "force_boot");
        atOnce(NodeProcess::startBroker, b, c);
        assertThat(List.of(b, c)).allMatch(each -> each.store().cluster().generation() == 2);
        expectMerged(a, 4 * MESSAGES);
    }

    /** It is the only voter, but not the last member. */
    private void expectNoResetOfTheSurvivor(Node survivor) {
        survivor.process.stopBroker();
        Future<?> reset = threads.submit(() -> survivor.process.memberControl().reset(ResetMode.SAVING));
        survivor.awaitStatus("leaving", "other nodes to have 1 of its queues in sync");
        await().during(Duration.ofSeconds(1)).until(() -> !reset.isDone());
        survivor.process.stopBroker();
        assertThatThrownBy(reset::get).hasMessageContaining("keeps its data");
        survivor.process.startBroker();
    }

    private static void pause(Node... all) {
        Stream.of(all).forEach(each -> each.store().suspend(true));
        await().until(() -> Stream.of(all).allMatch(each -> each.process.state().equals("paused")));
    }

    private void expectMerged(Node survivor, int messages) throws Exception {
        survivor.awaitMembers("a", "b", "c");
        await().until(() -> nodes.stream().allMatch(each -> each.process.state().equals("running")));
        await().until(() -> survivor.store().cluster().placements().values().stream()
                .allMatch(each -> each.leader() != null && each.abandoned().isEmpty()));
        try (Connection connection = survivor.connect()) {
            assertThat(connection.createChannel().messageCount("ha.orders")).isEqualTo(messages);
        }
        survivor.expectAll("lonely");
    }

    private static List<String> report(Node node) {
        return node.process.memberControl().forceBootReport().lines().stream()
                .map(each -> each.queue().name() + " " + each.outcome() + " " + each.restoredMessages() + " "
                        + each.setAsideMessages())
                .toList();
    }
}

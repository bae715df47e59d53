package io.leveret.node.control.discard;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DiscardPeersTest {
    private static final List<NodeName> NAMES = List.of(new NodeName("a"), new NodeName("b"), new NodeName("c"));

    private final Map<NodeName, DiscardPeers> running = new HashMap<>();
    private boolean isAbsentOutdated;
    private int boots;
    private int requests;

    private LogNode start(int index) {
        LogNode node = new LogNode(++boots);
        NodeName name = NAMES.get(index);
        running.put(name, new DiscardPeers("cluster", name, "boot " + boots, node.log, this::send));
        return node;
    }

    private CompletableFuture<Integer> send(NodeName target, DiscardPeers.Push push) {
        requests++;
        DiscardPeers receiver = running.get(target);
        if (receiver != null) {
            return CompletableFuture.completedFuture(receiver.receive(push) ? 204 : 409);
        }
        return isAbsentOutdated
                ? CompletableFuture.completedFuture(404)
                : CompletableFuture.failedFuture(new IOException("refused"));
    }

    /** Returns the number of requests. */
    private int runRounds(int count) {
        requests = 0;
        for (int round = 0; round < count; round++) {
            running.forEach((name, peers) -> peers.push(
                            NAMES.stream().filter(other -> !other.equals(name)).toList())
                    .join());
        }
        return requests;
    }

    @Test
    void aReturningNodeGetsTheDiscardsOfADeadOne() {
        start(0).discard("orders", 5);
        start(1);
        start(2);
        runRounds(3);
        assertThat(runRounds(10)).as("without changes").isZero();

        running.remove(NAMES.get(0));
        LogNode returned = start(2);
        runRounds(2);

        assertThat(returned.onlyTotal().count()).isEqualTo(5);
    }

    @Test
    void anOlderNodeIsRarelyAskedUntilItIsUpgraded() {
        isAbsentOutdated = true;
        start(0).discard("orders", 5);
        start(1);
        runRounds(3);
        assertThat(runRounds(20)).isZero();

        LogNode upgraded = start(2);
        runRounds(2);

        assertThat(upgraded.onlyTotal().count()).isEqualTo(5);
    }

    @Test
    void refusesAnotherClustersPage() {
        LogNode node = start(0);
        LogNode stranger = new LogNode(9);
        stranger.discard("orders", 5);

        assertThat(running.get(NAMES.get(0)).receive(new DiscardPeers.Push("other", "b", "1", stranger.page())))
                .isFalse();
        assertThat(node.counts()).isEmpty();
    }
}

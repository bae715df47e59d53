package io.leveret.node.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterSearchTest {
    private static final int NODES = 5;
    private static final int FOUNDERS = 3;

    private static MemberAddress address(int node) {
        return MemberAddress.parse(node + "=host");
    }

    /** @param isListed whether the settings name all nodes, or only this one */
    private static ClusterSearch search(int node, boolean isListed, int founders) {
        List<MemberAddress> listed = IntStream.range(0, NODES)
                .filter(each -> isListed || each == node)
                .mapToObj(ClusterSearchTest::address)
                .toList();
        return new ClusterSearch(address(node).name(), listed, founders, "of " + node);
    }

    /** Each node receives responses from any subset of the others, and these may be stale. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodesThatSeeDifferentOthersFoundExactlyOneCluster(boolean isListed) {
        for (int seed = 0; seed < 1_000; seed++) {
            Random random = new Random(seed);
            List<ClusterSearch> searches = IntStream.range(0, NODES)
                    .mapToObj(node -> search(node, isListed, FOUNDERS))
                    .toList();
            List<List<DiscoveryResponse>> said = new ArrayList<>();
            searches.forEach(each -> said.add(new ArrayList<>(List.of(each.localResponse()))));
            Map<Integer, String> clusters = new HashMap<>();
            for (int step = 0; step < 10_000 && clusters.size() < NODES; step++) {
                int node = random.nextInt(NODES);
                if (clusters.containsKey(node)) {
                    continue;
                }
                List<DiscoveryResponse> answers = said.stream()
                        .filter(each -> random.nextBoolean())
                        .map(each -> each.get(Math.max(0, each.size() - 1 - random.nextInt(2))))
                        .toList();
                Optional<Roster> found = searches.get(node).processRound(answers);
                DiscoveryResponse own = searches.get(node).localResponse();
                found.ifPresent(each -> clusters.put(node, each.clusterId()));
                said.get(node)
                        .add(found.map(each -> new DiscoveryResponse(own.node(), each.clusterId(), each.members()))
                                .orElse(own));
            }
            assertThat(clusters).as("seed %d", seed).hasSize(NODES);
            assertThat(Set.copyOf(clusters.values())).as("seed %d", seed).hasSize(1);
        }
    }

    @Test
    void onlyAnExpectedMajorityFoundsAClusterWithoutTheOthers() {
        List<MemberAddress> three = List.of(address(0), address(1), address(2));
        List<DiscoveryResponse> answers = three.stream()
                .skip(1)
                .map(each -> new DiscoveryResponse(each.name(), null, three))
                .toList();

        ClusterSearch search = search(0, true, FOUNDERS);
        assertThat(search.canFormWithout(3, answers.subList(0, 1))).isFalse();
        assertThat(search.canFormWithout(3, answers)).as("three of six").isFalse();
        assertThat(search.canFormWithout(2, answers)).isTrue();
        assertThat(search.processRound(answers)).map(Roster::members).contains(three);

        ClusterSearch tooFew = search(0, true, 2);
        assertThat(tooFew.canFormWithout(2, answers)).isFalse();
        assertThat(tooFew.processRound(answers)).isEmpty();
    }

    @Test
    void aNodeDoesNotChooseBetweenTwoClusters() {
        ClusterSearch search = search(0, false, FOUNDERS);

        assertThat(search.processRound(List.of(
                        new DiscoveryResponse(new NodeName("1"), "one", List.of()),
                        new DiscoveryResponse(new NodeName("2"), "other", List.of()))))
                .isEmpty();
        assertThat(search.waitReason()).contains("[1, 2] belong to different clusters");
    }
}

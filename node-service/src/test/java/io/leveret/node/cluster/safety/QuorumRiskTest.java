package io.leveret.node.cluster.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The majority of the voters. {@code UpkeepTest} has the queues. */
class QuorumRiskTest {
    @ParameterizedTest
    @CsvSource({
        "1, 1, none",
        "2, 2, lasting",
        "2, 1, passing",
        "3, 3, none",
        "3, 2, passing",
        "4, 4, none",
        "4, 3, passing",
        "5, 4, none",
        "5, 3, passing"
    })
    void theOtherLiveVotersMustBeAMajority(int members, int live, String expected) {
        List<NodeName> voters =
                IntStream.range(0, members).mapToObj(i -> new NodeName("n" + i)).toList();
        ClusterImage image = ClusterImage.EMPTY;
        for (int i = 0; i < live; i++) {
            boolean isWitness = i == 2;
            ClusterCommand up = new ClusterCommand.NodeUp(
                    voters.get(i), 1, new UUID(1, i), isWitness ? NodeRole.WITNESS : NodeRole.BROKER, Set.of());
            image = image.apply(i + 1, up).image();
        }
        QuorumRisk risk = QuorumRisk.ofStop(voters.get(0), voters, image, Connectivity.FULLY_CONNECTED);
        assertThat(risk == null ? "none" : risk.isPermanent() ? "lasting" : "passing")
                .isEqualTo(expected);
    }
}

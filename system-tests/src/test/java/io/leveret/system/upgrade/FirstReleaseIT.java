package io.leveret.system.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Release;
import io.leveret.system.harness.Schedule;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades a cluster from release 0.1.0, whose data the nodes convert. {@link UpgradeIT} starts from the last release. */
@Tag("upgrade")
@Order(Schedule.EARLY)
class FirstReleaseIT {
    @Test
    void stoppedAndCrashedNodesOpenWholeAndAnswerAlike() throws Exception {
        Path former = Release.of("0.1.0").build();
        try (Cluster cluster = Cluster.startFrom(former, "first-release", 3)) {
            StoredState state = StoredState.in(cluster);
            Answers answers = new Answers(cluster);
            // Node 1 has a snapshot of the metadata. The others have only their logs, which go further.
            cluster.stop(1);
            cluster.kill(2);
            cluster.kill(3);

            cluster.useProgramsOf(BrokerCluster.HOME);
            cluster.startTheDead();
            cluster.restartAdmin(1, 2, 3);

            answers.expectKept();
            state.expectWhole();
            for (int node = 1; node <= 3; node++) {
                assertThat(cluster.data(node).resolve("format-1/journal")).isNotEmptyDirectory();
            }
            cluster.useProgramsOf(former);
            assertThat(cluster.ctl(1, "list_users").out()).contains("app");
        }
    }
}

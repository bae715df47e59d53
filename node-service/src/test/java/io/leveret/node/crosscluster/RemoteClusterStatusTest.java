package io.leveret.node.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.leveret.model.VhostName;
import io.leveret.model.view.StandbyView;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemoteClusterStatusTest {
    private static final VhostName VHOST = new VhostName("/");
    private static final long SECOND = 1_000_000_000L;

    private final RemoteClusterStatusCache one = new RemoteClusterStatusCache();
    private final RemoteClusterStatusCache other = new RemoteClusterStatusCache();

    private static PairRequest.Report report(String name, String state) {
        return new PairRequest.Report("id of " + name, name, "pair", state, 5L, null);
    }

    private StandbyView at(long seconds) {
        return RemoteClusterStatus.addToView(
                new StandbyView("/", StandbyView.ACTIVE, List.of(), null, null),
                Stream.concat(one.list(seconds * SECOND).stream(), other.list(seconds * SECOND).stream())
                        .toList());
    }

    @Test
    void theLatestReportCountsUntilItIsOld() {
        one.put(VHOST, report("b", "starting"), 0);
        other.put(VHOST, report("b", "running"), SECOND);
        other.put(VHOST, report("c", ""), SECOND);

        assertThat(at(2).followers())
                .extracting("name", "state", "lagMillis")
                .containsExactly(tuple("b", "running", 5L));
        assertThat(at(2).warning()).contains("(c)");
        assertThat(at(60).followers()).extracting("state", "lagMillis").containsExactly(tuple("silent", null));
        assertThat(at(60).warning()).isNull();
        assertThat(at(100_000).followers()).isEmpty();
    }

    @Test
    void aFollowerWithoutReportsIsListedUntilItIsUpgraded() {
        one.put(VHOST, RemoteClusterStatusCache.UNNAMED_FOLLOWER, 0);
        assertThat(at(1).followers()).extracting("state").containsExactly("unknown");

        other.put(VHOST, report("b", "running"), 2 * SECOND);
        assertThat(at(3).followers()).extracting("state").containsExactly("running");
    }

    @Test
    void reportsAreBounded() {
        IntStream.range(0, 100).forEach(each -> one.put(VHOST, report(each + "x".repeat(5_000), "running"), 0));

        assertThat(at(0).followers()).hasSize(16).allMatch(each -> each.name().length() == 1_000);
    }
}

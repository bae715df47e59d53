package io.leveret.node.control.resource.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.MemberView;
import io.leveret.node.cluster.metadata.MetadataSummary;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ForceBootAdvisorTest {
    private static final String OWN_REASON = "its own reason";
    private static final List<MemberView> ALL_STARTING = List.of(starting("a"), starting("b"), starting("c"));
    private static final List<MemberView> C_UNREACHABLE =
            List.of(starting("a"), starting("b"), member("c", "data", "unreachable"));

    private static MemberView member(String name, String role, String state) {
        return new MemberView(name, name + ":1", role, null, null, null, state, false, List.of(OWN_REASON), null);
    }

    private static MemberView starting(String name) {
        return member(name, "data", "starting");
    }

    private static MetadataSummary voter(long term, long index) {
        return new MetadataSummary(0, term, index, 3, true);
    }

    private static MetadataSummary stale(long term, long index) {
        return new MetadataSummary(0, term, index, 3, false);
    }

    private static String advice(List<MemberView> members, Map<String, MetadataSummary> summaries) {
        return ForceBootAdvisor.advise(members, summaries).get(0).waitsFor().get(0);
    }

    @Test
    void theLatestLogWinsAndThenTheNodeThatHasKeptItsVote() {
        assertThat(advice(ALL_STARTING, Map.of("a", stale(1, 90), "b", stale(2, 50), "c", voter(2, 40))))
                .startsWith("force_boot on b,");
        assertThat(advice(ALL_STARTING, Map.of("a", voter(2, 50), "b", stale(2, 50), "c", stale(2, 50))))
                .startsWith("force_boot on a,")
                .contains("[b, c] cannot vote");
    }

    @Test
    void aWitnessIsNeverForced() {
        List<MemberView> members = List.of(starting("a"), starting("b"), member("c", "witness", "starting"));
        assertThat(advice(members, Map.of("a", stale(1, 20), "b", stale(1, 10), "c", voter(1, 30))))
                .startsWith("force_boot on a,");
    }

    @Test
    void anUnreachableMemberComesFirst() {
        assertThat(advice(C_UNREACHABLE, Map.of("a", stale(1, 10), "b", voter(1, 20))))
                .startsWith("[c], because")
                .contains("Only if they are permanently lost, use force_boot on b");
    }

    @Test
    void nothingIsAdvisedWhileAMajorityIsPossibleOrUnknown() {
        MetadataSummary forced = new MetadataSummary(1, 1, 20, 1, true);
        MetadataSummary empty = stale(0, -1);
        assertThat(List.of(
                        advice(ALL_STARTING, Map.of("a", stale(1, 10), "b", voter(1, 20), "c", voter(1, 20))),
                        advice(ALL_STARTING, Map.of("a", stale(1, 10), "b", forced, "c", stale(1, 20))),
                        advice(ALL_STARTING, Map.of("a", stale(1, 10), "b", voter(1, 20))),
                        advice(ALL_STARTING, Map.of("a", empty, "b", empty, "c", empty)),
                        advice(List.of(starting("a"), member("b", "data", "unreachable")), Map.of("a", voter(1, 20)))))
                .containsOnly(OWN_REASON);
    }
}

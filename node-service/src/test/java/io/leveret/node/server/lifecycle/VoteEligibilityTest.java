package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.cluster.progress.PeerStartupReport.State;
import io.leveret.node.cluster.progress.ProgressMark;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class VoteEligibilityTest {
    private static final int GENERATION = 1;
    private static final ProgressMark OWN = new ProgressMark(5, 5);
    private static final List<ProgressMark> LATER = List.of(new ProgressMark(5, 6), new ProgressMark(6, 0));

    private static List<PeerStartupReport> everyOpinion() {
        List<PeerStartupReport> all = new ArrayList<>(List.of(PeerStartupReport.placeholder("id")));
        for (int generation = 0; generation <= 2; generation++) {
            for (ProgressMark seen : List.of(new ProgressMark(4, 9), OWN, LATER.get(0), LATER.get(1))) {
                all.add(new PeerStartupReport("id", generation, State.STOPPED, seen, false, false));
                all.add(new PeerStartupReport("id", generation, State.WAITING, seen, false, false));
                for (int bits = 0; bits < 4; bits++) {
                    all.add(new PeerStartupReport(
                            "id", generation, State.SERVING, seen, (bits & 1) > 0, (bits & 2) > 0));
                }
            }
        }
        return all;
    }

    private static VoteEligibility of(int voters, PeerStartupReport... answers) {
        return VoteEligibility.of(List.of(answers), GENERATION, OWN, voters);
    }

    @Test
    void eachAnswerHasItsVerdict() {
        for (PeerStartupReport each : everyOpinion()) {
            boolean isOwnGeneration = each.generation() == GENERATION;
            VoteEligibility expected;
            if (each.state() != State.SERVING) {
                VoteEligibility otherwise =
                        each.state() == State.WAITING ? VoteEligibility.UNOPPOSED : VoteEligibility.UNDECIDED;
                expected = isOwnGeneration && LATER.contains(each.seen()) ? VoteEligibility.STALE : otherwise;
            } else if (each.generation() < GENERATION) {
                expected = VoteEligibility.ADMITTED;
            } else if (!each.isMember()) {
                expected = VoteEligibility.FORGOTTEN;
            } else {
                boolean isReplaced = !each.isVoter() || LATER.contains(each.seen());
                expected = isOwnGeneration && isReplaced ? VoteEligibility.STALE : VoteEligibility.ADMITTED;
            }
            assertThat(of(5, each)).as("%s", each).isEqualTo(expected);
        }
    }

    @Test
    void noAnswerOutweighsAnObjectionAndTheirOrderDoesNotCount() {
        for (PeerStartupReport one : everyOpinion()) {
            for (PeerStartupReport other : everyOpinion()) {
                VoteEligibility both = of(5, one, other);
                assertThat(both).isEqualTo(of(5, other, one)).isNotEqualTo(VoteEligibility.UNDECIDED);
                assertThat(both.isObjection())
                        .isEqualTo(of(5, one).isObjection() || of(5, other).isObjection());
                if (of(5, one) == VoteEligibility.FORGOTTEN) {
                    assertThat(both).as("a forgotten node keeps its log").isEqualTo(VoteEligibility.FORGOTTEN);
                }
            }
        }
    }

    @Test
    void stoppedPeersAdmitOnlyAsAMajorityWithThisNode() {
        PeerStartupReport stopped = new PeerStartupReport("id", GENERATION, State.STOPPED, OWN, false, false);
        assertThat(of(2)).isEqualTo(VoteEligibility.UNDECIDED);
        assertThat(of(2, stopped)).isEqualTo(VoteEligibility.UNOPPOSED);
        assertThat(of(3, stopped)).isEqualTo(VoteEligibility.UNOPPOSED);
        assertThat(of(4, stopped)).isEqualTo(VoteEligibility.UNDECIDED);
        assertThat(of(4, stopped, stopped)).isEqualTo(VoteEligibility.UNOPPOSED);
    }
}

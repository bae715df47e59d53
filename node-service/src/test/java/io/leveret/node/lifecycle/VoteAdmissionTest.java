package io.leveret.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.cluster.progress.PeerOpinion;
import io.leveret.node.cluster.progress.PeerOpinion.State;
import io.leveret.node.cluster.progress.ProgressMark;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class VoteAdmissionTest {
    private static final int GENERATION = 1;
    private static final ProgressMark OWN = new ProgressMark(5, 5);
    private static final List<ProgressMark> LATER = List.of(new ProgressMark(5, 6), new ProgressMark(6, 0));

    private static List<PeerOpinion> everyOpinion() {
        List<PeerOpinion> all = new ArrayList<>(List.of(PeerOpinion.none("id")));
        for (int generation = 0; generation <= 2; generation++) {
            for (ProgressMark seen : List.of(new ProgressMark(4, 9), OWN, LATER.get(0), LATER.get(1))) {
                all.add(new PeerOpinion("id", generation, State.STOPPED, seen, false, false));
                all.add(new PeerOpinion("id", generation, State.WAITING, seen, false, false));
                for (int bits = 0; bits < 4; bits++) {
                    all.add(new PeerOpinion("id", generation, State.SERVING, seen, (bits & 1) > 0, (bits & 2) > 0));
                }
            }
        }
        return all;
    }

    private static VoteAdmission of(int voters, PeerOpinion... answers) {
        return VoteAdmission.of(List.of(answers), GENERATION, OWN, voters);
    }

    @Test
    void eachAnswerHasItsVerdict() {
        for (PeerOpinion each : everyOpinion()) {
            boolean isOwnGeneration = each.generation() == GENERATION;
            VoteAdmission expected;
            if (each.state() != State.SERVING) {
                VoteAdmission otherwise = each.state() == State.WAITING ? VoteAdmission.UNOPPOSED : VoteAdmission.OPEN;
                expected = isOwnGeneration && LATER.contains(each.seen()) ? VoteAdmission.STALE : otherwise;
            } else if (each.generation() < GENERATION) {
                expected = VoteAdmission.ADMITTED;
            } else if (!each.isMember()) {
                expected = VoteAdmission.FORGOTTEN;
            } else {
                boolean isReplaced = !each.isVoter() || LATER.contains(each.seen());
                expected = isOwnGeneration && isReplaced ? VoteAdmission.STALE : VoteAdmission.ADMITTED;
            }
            assertThat(of(5, each)).as("%s", each).isEqualTo(expected);
        }
    }

    @Test
    void noAnswerOutweighsAnObjectionAndTheirOrderDoesNotCount() {
        for (PeerOpinion one : everyOpinion()) {
            for (PeerOpinion other : everyOpinion()) {
                VoteAdmission both = of(5, one, other);
                assertThat(both).isEqualTo(of(5, other, one)).isNotEqualTo(VoteAdmission.OPEN);
                assertThat(both.isObjection())
                        .isEqualTo(of(5, one).isObjection() || of(5, other).isObjection());
                if (of(5, one) == VoteAdmission.FORGOTTEN) {
                    assertThat(both).as("a forgotten node keeps its log").isEqualTo(VoteAdmission.FORGOTTEN);
                }
            }
        }
    }

    @Test
    void stoppedPeersAdmitOnlyAsAMajorityWithThisNode() {
        PeerOpinion stopped = new PeerOpinion("id", GENERATION, State.STOPPED, OWN, false, false);
        assertThat(of(2)).isEqualTo(VoteAdmission.OPEN);
        assertThat(of(2, stopped)).isEqualTo(VoteAdmission.UNOPPOSED);
        assertThat(of(3, stopped)).isEqualTo(VoteAdmission.UNOPPOSED);
        assertThat(of(4, stopped)).isEqualTo(VoteAdmission.OPEN);
        assertThat(of(4, stopped, stopped)).isEqualTo(VoteAdmission.UNOPPOSED);
    }
}

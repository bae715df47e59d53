package io.leveret.node.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import org.junit.jupiter.api.Test;

class RosterTest {
    private static boolean mustYield(String own, String other, String caller) {
        return roster("own", own).mustYieldTo(roster("other", other), new NodeName(caller));
    }

    private static Roster roster(String id, String names) {
        return new Roster(
                id,
                names.chars()
                        .mapToObj(each -> MemberAddress.parse((char) each + "=host"))
                        .toList());
    }

    @Test
    void nodesThatLostTheirDisksGiveWayToTheirFormerPeers() {
        assertThat(mustYield("a", "abc", "b")).isTrue();
        assertThat(mustYield("ab", "abc", "c")).isTrue();
    }

    @Test
    void aClusterDoesNotGiveWayToTheOldDirectoryOfAMemberNorWithMembersOfItsOwn() {
        assertThat(mustYield("abc", "abcde", "c")).isFalse();
        assertThat(mustYield("abc", "abc", "c")).isFalse();
        assertThat(mustYield("ax", "abc", "b")).isFalse();
    }
}

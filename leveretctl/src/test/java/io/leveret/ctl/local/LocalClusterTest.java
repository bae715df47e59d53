package io.leveret.ctl.local;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LocalClusterTest {
    @Test
    void theMembersAreThoseThatTheClusterLists() {
        String survivor = """
                Node: rabbit1@localhost, available CPU cores: 2
                Node: rabbit1@localhost, status: not under maintenance

                Members

                Node: rabbit1@localhost, state: running, role: data, raft: leader
                """;

        assertThat(LocalCluster.countMembers(survivor)).isEqualTo(1);
        assertThat(LocalCluster.countMembers(survivor + "Node: rabbit2@localhost, state: unreachable, role: data\n"))
                .isEqualTo(2);
        assertThat(LocalCluster.countMembers("Error: unable to perform an operation"))
                .isZero();
    }
}

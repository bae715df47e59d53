package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

class RatisInternalsTest {
    @Test
    void thisReleaseOfRatisHasEveryPrivateMemberThatIsUsed() {
        assertThatNoException().isThrownBy(() -> Class.forName(RatisInternals.class.getName()));
    }
}

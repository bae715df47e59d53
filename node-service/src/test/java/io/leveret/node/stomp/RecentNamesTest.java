package io.leveret.node.stomp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentNamesTest {
    @Test
    void onlyUnusedNamesAreEvicted() {
        RecentNames names = new RecentNames();
        names.add("used");
        names.add("unused");

        for (int i = 1; i <= 2 * RecentNames.CAPACITY; i++) {
            names.add("other" + i);
            if (i % (RecentNames.CAPACITY - 1) == 0) {
                assertThat(names.touch("used")).isTrue();
            }
        }

        assertThat(names.touch("unused")).isFalse();
        assertThat(names.touch("never added")).isFalse();
    }
}

package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RecentItemsTest {
    @Test
    void aSlowReaderLearnsHowMuchItHasMissed() {
        RecentItems<String> recent = new RecentItems<>(4, String::length);
        List.of("a", "b", "c", "ddd").forEach(recent::add);

        assertThat(recent.readFrom(1)).isEqualTo(new RecentItems.Slice<>(List.of("c", "ddd"), 1, 4));
        assertThat(recent.readLast(1)).isEqualTo(new RecentItems.Slice<>(List.of("ddd"), 0, 4));
        assertThat(recent.readLast(50).missed()).isEqualTo(2);
        recent.add("too heavy");
        assertThat(recent.readFrom(4)).isEqualTo(new RecentItems.Slice<>(List.of(), 1, 5));
    }
}

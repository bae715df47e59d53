package io.leveret.node.broker.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class TopicMatcherTest {
    @Test
    void lookupsDoNotGrowWithNumberOfKeys() {
        assertThat(lookups(10_000)).isEqualTo(lookups(10));
    }

    private static List<String> lookups(int keyCount) {
        NavigableSet<String> keys = new TreeSet<>(List.of("home.*.state", "home.#"));
        for (int i = 0; i < keyCount; i++) {
            keys.add("home." + i + ".state");
        }
        List<String> lookups = new ArrayList<>();
        List<String> matches = new ArrayList<>();
        TopicMatcher matcher = new TopicMatcher(prefix -> {
            lookups.add(prefix);
            String next = keys.ceiling(prefix);
            return next != null && next.startsWith(prefix);
        });

        matcher.match("home.7.state", matches::add);

        assertThat(matches).containsExactlyInAnyOrder("home.7.state", "home.*.state", "home.#");
        return lookups;
    }
}

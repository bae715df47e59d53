package io.leveret.node.cluster.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyFilterTest {
    /** Words with characters that sort before and after the dot. */
    private static final List<String> WORDS = List.of("", "a", "a-", "a b", "a1", "ab", "b", "$", "é");

    @Test
    void seekingFindsExactlyTheMatchingKeys() {
        Random random = new Random(1);
        NavigableSet<String> keys = new TreeSet<>();
        while (keys.size() < 600) {
            keys.add(String.join(".", randomWords(random)));
        }
        for (int i = 0; i < 2_000; i++) {
            List<String> words = randomWords(random).stream()
                    .map(word -> random.nextInt(3) == 0 ? "*" : word)
                    .toList();
            boolean isOpen = random.nextBoolean();
            String bindingKey = String.join(".", words) + (isOpen ? ".#" : "");
            Pattern pattern = Pattern.compile(words.stream()
                            .map(word -> word.equals("*") ? "[^.]*" : Pattern.quote(word))
                            .collect(Collectors.joining("[.]"))
                    + (isOpen ? "([.].*)?" : ""));
            KeyFilter filter = new KeyFilter(bindingKey);

            assertThat(visit(filter, keys).stream()
                            .filter(key -> key.equals(filter.seek(key)))
                            .toList())
                    .as(bindingKey)
                    .isEqualTo(keys.stream().filter(pattern.asMatchPredicate()).toList());
        }
    }

    @Test
    void skipsTheKeysOfOtherDevices() {
        NavigableSet<String> keys = new TreeSet<>();
        IntStream.range(0, 10_000).forEach(i -> keys.add("site" + i % 2 + ".device" + i + ".state"));

        assertThat(visit(new KeyFilter("*.device1.#"), keys))
                .contains("site1.device1.state")
                .hasSizeLessThan(8);
    }

    private static List<String> visit(KeyFilter filter, NavigableSet<String> keys) {
        List<String> visited = new ArrayList<>();
        String key = keys.first();
        while (key != null) {
            visited.add(key);
            String target = filter.seek(key);
            key = target == null ? null : key.equals(target) ? keys.higher(key) : keys.ceiling(target);
        }
        return visited;
    }

    private static List<String> randomWords(Random random) {
        return random.ints(random.nextInt(1, 5), 0, WORDS.size())
                .mapToObj(WORDS::get)
                .toList();
    }
}

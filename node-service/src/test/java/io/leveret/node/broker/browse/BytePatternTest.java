package io.leveret.node.broker.browse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class BytePatternTest {
    @Test
    void agreesWithStringContains() {
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            String pattern = text(random, 1 + random.nextInt(6));
            String body = text(random, random.nextInt(30));
            assertThat(new BytePattern(pattern).occursIn(body.getBytes(UTF_8)))
                    .as("%s in %s", pattern, body)
                    .isEqualTo(body.contains(pattern));
        }
    }

    private static String text(Random random, int length) {
        return random.ints(length, 0, 2).mapToObj(bit -> bit == 0 ? "a" : "é").collect(Collectors.joining());
    }
}

package io.leveret.node.cluster.replication.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.message.MessageId;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CompactionIndexTest {
    private final CompactionIndex index = new CompactionIndex();

    @Test
    void highestIdWinsInAnyOrder() {
        IntStream.of(2, 3, 1, 3, 2).forEach(number -> index.add("k", id(number), false));

        assertThat(index.get("k")).isEqualTo(id(3));
        assertThat(index.pollSuperseded()).containsOnly(id(1), id(2));
    }

    @Test
    void tombstoneSuppressesAnOlderMessageThatIsMergedLater() {
        index.add("k", id(2), true);
        index.add("k", id(1), false);
        index.dropTombstones(key -> false);

        assertThat(index.size()).isZero();
        assertThat(index.keyBytes()).isZero();
        assertThat(index.pollSuperseded()).containsOnly(id(1), id(2));
    }

    @Test
    void valueAfterATombstoneStays() {
        index.add("k", id(1), true);
        index.add("k", id(2), false);
        index.dropTombstones(key -> false);

        assertThat(index.get("k")).isEqualTo(id(2));
    }

    private static MessageId id(long index) {
        return new MessageId(1, index);
    }
}

package io.leveret.node.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedBodiesTest {
    private final BodyInterner interner = new BodyInterner();
    private final SharedBodies bodies = new SharedBodies(4, interner);
    private final List<String> frames = new ArrayList<>();

    private void write(ByteBuffer... payload) {
        StringBuilder hex = new StringBuilder();
        for (ByteBuffer part : payload) {
            hex.append(HexFormat.of().formatHex(part.array()));
        }
        frames.add(hex.toString());
    }

    private int select(byte[] body) {
        return bodies.select(body, this::write);
    }

    @Test
    void theFramesHaveTheDocumentedFormat() {
        byte[] first = {7, 8};
        select(first);
        select(first);
        select(new byte[] {9});
        select(first);
        assertThat(bodies.expire(this::write)).isTrue();
        assertThat(bodies.expire(this::write)).isFalse();

        assertThat(frames)
                .containsExactly(
                        "0000000000000000" + "0000000000000000" + "0708",
                        "0000000000000000" + "0000000000000001" + "09",
                        "0000000000000000" + "0000000000000000",
                        "0000000000000002" + "0000000000000002");
        assertThat(select(first)).isEqualTo(2);
    }

    @Test
    void aBodyLargerThanTheCacheStaysUntilOthersFillIt() {
        byte[] large = new byte[100];
        select(large);
        select(new byte[3]);
        assertThat(select(large)).isZero();

        select(new byte[3]);
        assertThat(select(large)).isEqualTo(100);
    }

    @Test
    void aBodyThatReturnsOverAnotherLinkIsHeldOnce() {
        byte[] body = new byte[100_000];
        select(body);
        byte[] other = body.clone();

        assertThat(interner.intern(ByteBuffer.wrap(other))).isSameAs(body);
        other[99_999] = 1;
        assertThat(interner.intern(ByteBuffer.wrap(other))).isEqualTo(other);
    }
}

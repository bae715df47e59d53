package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppendBufferTest {
    private static final int MIB = 1 << 20;
    private static final byte[] NONE = {};

    private final AppendBuffer buffer =
            new AppendBuffer(new JournalSettings(64 * MIB, 4, 64 * MIB, 4 * MIB, MIB, MIB, 1));

    private List<Chunk> append(int megabytes) {
        for (int i = 0; i < 10 * megabytes; i++) {
            buffer.append(1, 1, 0, ByteBuffer.allocate(100_000), NONE, NONE);
        }
        List<Chunk> written = buffer.takeGroup(Integer.MAX_VALUE);
        buffer.onGroupWritten();
        return written;
    }

    @Test
    void aDiskThatIsTooSlowKeepsOnlyTwoGroupsOutsideTheHeap() {
        buffer.start(1, Journal.NO_POSITION);
        for (int round = 0; round < 3; round++) {
            List<Chunk> chunks = append(20);
            assertThat(chunks).hasSizeGreaterThan(60);
            assertThat(chunks.stream().filter(each -> each.bytes.isDirect()).mapToLong(each -> each.bytes.capacity()))
                    .hasSize(8);
        }
    }
}

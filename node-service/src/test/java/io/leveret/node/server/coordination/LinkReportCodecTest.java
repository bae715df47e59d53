package io.leveret.node.server.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.placement.LinkMap;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LinkReportCodecTest {
    private final byte[] golden = HexFormat.of().parseHex("0002" + "000161" + "00026262" + "0001" + "000163");

    @Test
    void matchesTheDocumentedFormat() {
        LinkMap.Report report =
                new LinkMap.Report(Set.of(new NodeName("bb"), new NodeName("a")), Set.of(new NodeName("c")));
        assertThat(LinkReportCodec.encode(report)).isEqualTo(ByteBuffer.wrap(golden));
        assertThat(LinkReportCodec.decode(ByteBuffer.wrap(golden))).isEqualTo(report);
    }

    @Test
    void rejectsATruncatedReport() {
        for (int length = 0; length < golden.length; length++) {
            ByteBuffer truncated = ByteBuffer.wrap(golden, 0, length);
            assertThatThrownBy(() -> LinkReportCodec.decode(truncated)).isInstanceOf(BufferUnderflowException.class);
        }
    }
}

package io.leveret.node.cluster.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.mqtt.RetainedReader.Range;
import io.leveret.node.cluster.replication.leader.KeySnapshots;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotRequestsTest {
    private static final VhostName VHOST = new VhostName("/");
    private static final KeySnapshots.Id SNAPSHOT = new KeySnapshots.Id(new MessageId(2, 3), 4);

    private static void assertFormat(MqttRequest request, String hex) {
        RecordWriter out = new RecordWriter();
        request.write(out);
        assertThat(HexFormat.of().formatHex(out.toByteArray())).isEqualTo(hex.replace(" ", ""));
        assertThat(MqttRequest.read(new RecordReader(out.toByteArray()))).isEqualTo(request);
    }

    @Test
    void keepsItsFormat() {
        List<Range> ranges = List.of(new Range("#", Range.START), new Range("a.*", "a.b"));
        assertFormat(
                new MqttRequest.ReadSnapshot(VHOST, null, ranges, 5, 6),
                "0a 012f 00 02 0123 00 03612e2a 03612e62 05 06");
        assertFormat(new MqttRequest.ReadSnapshot(VHOST, SNAPSHOT, List.of(), 5, 6), "0a 012f 040203 00 05 06");
        assertFormat(new MqttRequest.CloseSnapshot(VHOST, SNAPSHOT), "0b 012f 040203");
        assertFormat(new MqttRequest.FlushRouting(), "0c");
    }
}

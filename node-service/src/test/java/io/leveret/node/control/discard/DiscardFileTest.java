package io.leveret.node.control.discard;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.QueueName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiscardFileTest {
    private static final Map<String, Long> SAVED = Map.of("queue orders maxlen", 5L);

    private final LogNode node = new LogNode(1);
    private Path path;
    private DiscardFile file;

    @BeforeEach
    void save(@TempDir Path directory) {
        path = directory.resolve("discards");
        file = new DiscardFile(path, "cluster", node.log, node);
        assertThat(file.save()).isZero();
        node.discard("orders", 5);
        assertThat(file.save()).isPositive();
    }

    private LogNode restart(String clusterId, long downMillis) {
        LogNode restarted = new LogNode(2);
        restarted.wallMillis += downMillis;
        new DiscardFile(path, clusterId, restarted.log, restarted).load();
        return restarted;
    }

    @Test
    void restoresWhatHasNotLapsed() {
        assertThat(file.save()).as("without a change").isZero();
        assertThat(restart("cluster", 3_000_000).counts()).isEqualTo(SAVED);
        assertThat(restart("cluster", -86_400_000).counts()).isEqualTo(SAVED);
        assertThat(restart("cluster", 4_000_000).counts()).isEmpty();
        assertThat(restart("another cluster", 0).counts()).isEmpty();
    }

    @Test
    void readsTheFirstVersion() throws IOException {
        String hex = Files.readString(Path.of("src/test/resources/golden/discards-v1.hex"));
        Files.write(path, HexFormat.of().parseHex(hex.replace("\n", "")));

        LogNode restarted = restart("cluster", 0);

        assertThat(restarted.counts()).isEqualTo(SAVED);
        assertThat(restarted.log.samples(new QueueName(LogNode.VHOST, "orders")))
                .hasSize(3);
    }

    @Test
    void ignoresACorruptFile() throws IOException {
        byte[] bytes = Files.readAllBytes(path);
        byte[] flipped = bytes.clone();
        flipped[bytes.length / 2] ^= 1;
        for (byte[] corrupt : List.of(flipped, Arrays.copyOf(bytes, bytes.length / 2), new byte[0], new byte[4])) {
            Files.write(path, corrupt);
            assertThat(restart("cluster", 0).counts()).isEmpty();
        }
    }

    @Test
    void retriesAFailedWriteButNeverKeepsADeletedVhost() throws IOException {
        Path obstacle = Files.createDirectory(path.resolveSibling("discards.tmp"));
        node.drop();
        file.save();
        assertThat(restart("cluster", 0).counts()).isEqualTo(SAVED);

        node.replaceVhost();
        node.drop();
        file.save();
        assertThat(path).doesNotExist();

        Files.delete(obstacle);
        file.save();
        assertThat(restart("cluster", 0).counts()).isEqualTo(Map.of("exchange amq.direct unroutable", 1L));
    }
}

package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.config.ComponentSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.upgrade.DataUpgrade;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** A single node in this process, for tests of what a start does to its data directory. */
public final class StoredNode {
    public final Path data;
    public final Map<String, String> settings = new HashMap<>();
    private final List<Integer> ports = FreePorts.choose(5);

    /** Something that a client does. */
    public interface Work {
        void with(Channel channel) throws Exception;
    }

    /** Has the name and the secret of the files {@code golden/format-1-*.zip}. */
    public StoredNode(Path data) {
        LoggedErrors.watch();
        this.data = data;
        settings.put("LEVERET_DATA", data.toString());
        settings.put("LEVERET_SECRET", "a secret for these scripts");
        settings.put("LEVERET_AMQP_PORT", ports.get(4).toString());
        name("rabbit1@node1");
    }

    public void name(String name) {
        settings.put("LEVERET_NODE_NAME", name);
        settings.put(
                "LEVERET_INITIAL_MEMBERS",
                name + "=127.0.0.1:" + ports.get(0) + ":" + ports.get(1) + ":" + ports.get(2) + ":" + ports.get(3));
    }

    private NodeConfig config() {
        return NodeConfig.fromEnvironment(
                RabbitMqSettings.read(settings, "localhost").environment());
    }

    public DataUpgrade upgrade() {
        return ComponentSettings.dataUpgrade(config());
    }

    /** Starts the node, lets a client work, and stops it. */
    public void run(Work work) throws Exception {
        Queue<String> fatal = new ConcurrentLinkedQueue<>();
        NodeProcess process =
                new NodeProcess(config(), (what, cause) -> fatal.add(what + ": " + cause), "1", null, isReady -> {});
        process.startBroker();
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(ports.get(4));
        factory.setAutomaticRecoveryEnabled(false);
        try (Connection connection = factory.newConnection()) {
            work.with(connection.createChannel());
        } finally {
            process.stopBroker();
        }
        assertThat(fatal).isEmpty();
    }

    /** The bodies in a queue. They return to it when the channel closes. */
    public static List<String> bodies(Channel channel, String queue) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (GetResponse got = channel.basicGet(queue, false); got != null; got = channel.basicGet(queue, false)) {
            bodies.add(new String(got.getBody(), StandardCharsets.UTF_8));
        }
        return bodies;
    }

    /** Unpacks a file of {@code golden}. */
    public static void unpack(String name, Path directory) throws IOException {
        try (var zip =
                new ZipInputStream(Objects.requireNonNull(StoredNode.class.getResourceAsStream("/golden/" + name)))) {
            for (ZipEntry each = zip.getNextEntry(); each != null; each = zip.getNextEntry()) {
                Path file = directory.resolve(each.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    /** A hash of each file in a directory but the lock, by its path in there. */
    public static Map<String, Integer> files(Path directory) throws IOException {
        Map<String, Integer> files = new TreeMap<>();
        for (Path each : FileTree.list(directory)) {
            if (Files.isRegularFile(each) && !each.endsWith("lock")) {
                files.put(directory.relativize(each).toString(), Arrays.hashCode(Files.readAllBytes(each)));
            }
        }
        return files;
    }

    /** The last file below a directory whose name matches. */
    public static Path last(Path directory, String pattern) throws IOException {
        return FileTree.list(directory).stream()
                .filter(each -> each.getFileName().toString().matches(pattern))
                .max(Path::compareTo)
                .orElseThrow();
    }
}

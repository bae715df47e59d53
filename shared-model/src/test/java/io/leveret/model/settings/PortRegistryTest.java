package io.leveret.model.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.MemberAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PortRegistryTest {
    private static final String MEMBERS = "LEVERET_INITIAL_MEMBERS";
    private final Set<Integer> portsInUse = new HashSet<>();
    private final Map<String, String> env = new HashMap<>();

    @TempDir
    Path dir;

    @Test
    void portsOfFurtherNodesFollowTheirAmqpPortAndPersist() throws IOException {
        assertThat(start("a", 5672)).isZero();
        assertThat(start("c", 5674)).isEqualTo(2);
        assertThat(start("b", 6000)).isEqualTo(1);
        assertThat(read("c", 5679))
                .containsEntry(MEMBERS, "c@mq=mq:25674:5703:25683:15683")
                .containsEntry("LEVERET_METRICS_PORT", "15694");
    }

    @Test
    void firstNodeKeepsDefaultPortsWithAnyAmqpPort() throws IOException {
        assertThat(start("b", 5673)).isZero();
        assertThat(start("a@other", 5674)).isZero();
        assertThat(start("a", 5672)).isEqualTo(1);
        assertThat(start("b", 5673)).isZero();
    }

    @Test
    void upgradedNodeKeepsDefaultPorts() throws IOException {
        start("a", 5672);
        Files.createFile(
                Files.createDirectories(dir.resolve("mnesia/b@mq-leveret")).resolve("identity"));
        assertThat(start("b", 5673)).isZero();
    }

    @Test
    void nodeWithTheSameAmqpPortReplacesTheOtherUntilThatIsCorrected() throws IOException {
        start("a", 5672);
        assertThat(start("b", 5672)).isZero();
        assertThat(start("b", 5673)).isEqualTo(1);
    }

    @Test
    void avoidsUnregisteredNodeOnlyWithAnotherAmqpPort() throws IOException {
        portsInUse.add(MemberAddress.CONTROL_PORT);
        assertThat(start("b", 5672)).isZero();
        assertThat(start("b", 5673)).isEqualTo(1);
    }

    @Test
    void explicitPortsWin() throws IOException {
        start("a", 5672);
        start("b", 5673);
        env.put("LEVERET_METRICS_PORT", "none");
        assertThat(read("b", 5673)).containsAllEntriesOf(env);
        env.putAll(Map.of("LEVERET_NODE_NAME", "b@mq", MEMBERS, "b@mq=mq:1:2:3:15781"));
        assertThat(start("b", 5673)).isEqualTo(100);
    }

    @Test
    void ignoresTruncatedLine() throws IOException {
        start("a", 5672);
        Files.writeString(dir.resolve("mnesia/leveret-ports"), "\nb@mq mq 5", StandardOpenOption.APPEND);
        start("b", 5673);
        assertThat(PortRegistry.findOffset(read("a", 5672), "b@mq")).isEqualTo(1);
    }

    @Test
    void stoppedNodeReservesItsOffsetOnlyWithData() throws IOException {
        start("a", 5673);
        Path registry = dir.resolve("mnesia/leveret-ports");
        String pid = " 0 " + ProcessHandle.current().pid() + " ";
        Files.writeString(registry, Files.readString(registry).replace(pid, " 0 " + Integer.MAX_VALUE + " "));
        assertThat(start("b", 5672)).isZero();

        Files.createFile(
                Files.createDirectories(dir.resolve("mnesia/a@mq-leveret")).resolve("identity"));
        assertThat(start("b", 5672)).isEqualTo(1);
    }

    @Test
    void refusesTenthNode() throws IOException {
        for (int i = 0; i < 9; i++) {
            assertThat(start("n" + i, 5672 + i)).isEqualTo(i);
        }
        assertThatThrownBy(() -> start("n9", 5681)).hasMessageContaining(MEMBERS);
    }

    /** Registers a node, and returns its port offset. */
    private int start(String name, int amqpPort) throws IOException {
        Map<String, String> vars = PortRegistry.register(read(name, amqpPort), portsInUse::contains);
        return MemberAddress.parse(vars.getOrDefault(MEMBERS, "")).controlPort() - MemberAddress.CONTROL_PORT;
    }

    private Map<String, String> read(String name, int amqpPort) {
        Map<String, String> vars = new HashMap<>(env);
        vars.put("LEVERET_STATE_DIR", dir.toString());
        vars.put("RABBITMQ_NODENAME", name);
        vars.put("RABBITMQ_NODE_PORT", Integer.toString(amqpPort));
        return RabbitMqSettings.read(vars, "mq").environment();
    }
}

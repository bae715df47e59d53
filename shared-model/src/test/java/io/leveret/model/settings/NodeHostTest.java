package io.leveret.model.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeHostTest {
    private final Map<String, String> env = new HashMap<>();

    @TempDir
    Path state;

    @BeforeEach
    void useStateDirectory() {
        env.put("LEVERET_STATE_DIR", state.toString());
    }

    private void storeData(String host) throws IOException {
        Path dir = Files.createDirectories(state.resolve("mnesia/rabbit@" + host + "-leveret"));
        Files.createFile(dir.resolve("identity"));
    }

    private NodeHost select(boolean isResolvable) {
        return NodeHost.select(env, new LocalHost("mq1", isResolvable));
    }

    @ParameterizedTest
    @ValueSource(strings = {"mq1", "localhost"})
    void storedDataDecidesRegardlessOfDns(String host) throws IOException {
        storeData(host);

        assertThat(select(true).name()).isEqualTo(host);
        assertThat(select(false).name()).isEqualTo(host);
        assertThat(select(true).warning().isPresent()).isEqualTo(host.equals("localhost"));
    }

    @Test
    void prefersHostNameAndReportsOtherData() throws IOException {
        storeData("mq1");
        storeData("localhost");

        assertThat(select(false).name()).isEqualTo("mq1");
        assertThat(RabbitMqSettings.read(env, "mq1").remarks())
                .anyMatch(line -> line.contains("another host name in rabbit@localhost-leveret:"));
    }

    @Test
    void newStandaloneNodeFallsBackWithWarning() {
        assertThat(select(true)).isEqualTo(new NodeHost("mq1", Optional.empty()));
        assertThat(select(false).name()).isEqualTo("localhost");
        assertThat(select(false).warning().orElseThrow()).contains("rabbit@mq1", "does not resolve");
    }

    @ParameterizedTest
    @CsvSource({"LEVERET_JOIN,mq2", "LEVERET_DISCOVERY_DNS,mq", "RABBITMQ_NODENAME,rabbit@mq1"})
    void clusteredOrNamedNodeNeverFallsBack(String variable, String value) {
        env.put(variable, value);

        assertThat(select(false).name()).isEqualTo("mq1");
    }

    @Test
    void emptyDirectoryDoesNotHideData() throws IOException {
        storeData("localhost");
        Files.createDirectories(state.resolve("mnesia/rabbit@mq1-leveret"));

        assertThat(select(true).name()).isEqualTo("localhost");
    }

    @Test
    void packagedAdminFindsDataOfItsNode() throws IOException {
        Path node = state.resolve("node");
        String name = "rabbit@localhost";
        Files.writeString(
                Files.createDirectories(node.resolve("metadata")).resolve("owner"), (char) name.length() + name);
        Files.createFile(node.resolve("identity"));
        env.putAll(Map.of("LEVERET_DATA", state.toString(), "_LEVERET_NODE_DATA", node.toString()));

        assertThat(NodeHost.selectForAdmin(env).name()).startsWith("localhost");
    }

    @Test
    void adminFindsDataOfItsNode() throws IOException {
        storeData("localhost");
        env.put("LEVERET_DATA", state.toString());

        assertThat(NodeHost.selectForAdmin(env).name()).startsWith("localhost");
    }
}

package io.leveret.model.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateDirectoryTest {
    private static final Map<String, String> COMPOSE = Map.of(
            "LEVERET_NODE_NAME", "rabbit@node2",
            "LEVERET_INITIAL_MEMBERS", "rabbit@node1=node1,rabbit@node2=node2,rabbit@node10=node10");

    @TempDir
    private Path directory;

    private Map<String, String> read(String cookie, Map<String, String> given) throws IOException {
        Files.writeString(directory.resolve(".erlang.cookie"), cookie);
        Map<String, String> environment = new HashMap<>(given);
        environment.put("LEVERET_STATE_DIR", directory.toString());
        return RabbitMqSettings.read(environment, "mq1").environment();
    }

    @Test
    void theDirectoryHasCookieDataAndPidFile() throws IOException {
        assertThat(read("CLOVER\n", Map.of()))
                .containsEntry("LEVERET_SECRET", Cookie.secret("CLOVER"))
                .containsEntry("LEVERET_DATA", directory + "/mnesia/rabbit@mq1-leveret")
                .containsEntry("LEVERET_PID_FILE", directory + "/mnesia/rabbit@mq1.pid");
    }

    @Test
    void everySettingWinsOverIt() throws IOException {
        var given =
                Map.of("RABBITMQ_ERLANG_COOKIE", "HAY", "RABBITMQ_MNESIA_DIR", "/data", "RABBITMQ_PID_FILE", "/pid");
        assertThat(read("CLOVER", given))
                .containsEntry("LEVERET_SECRET", Cookie.secret("HAY"))
                .containsEntry("LEVERET_DATA", "/data")
                .containsEntry("LEVERET_PID_FILE", "/pid");
    }

    @Test
    void aVolumeOfTheFirstReleaseKeepsItsDirectoryAndItsNames() throws IOException {
        Files.createFile(directory.resolve("identity"));
        assertThat(read("CLOVER", COMPOSE))
                .containsEntry("LEVERET_DATA", directory.toString())
                .containsEntry("LEVERET_NODE_NAME", "rabbit2@node2")
                .containsEntry(
                        "LEVERET_INITIAL_MEMBERS", "rabbit1@node1=node1,rabbit2@node2=node2,rabbit@node10=node10");
    }

    @Test
    void laterDataOnSuchAVolumeWinsWithAWarning() throws IOException {
        Path later = Files.createDirectories(directory.resolve("mnesia/rabbit@node2-leveret"));
        Files.createFile(directory.resolve("identity"));
        Files.createFile(later.resolve("identity"));
        Map<String, String> environment = new HashMap<>(COMPOSE);
        environment.put("LEVERET_STATE_DIR", directory.toString());
        RabbitMqSettings settings = RabbitMqSettings.read(environment, "node2");
        assertThat(settings.environment())
                .containsAllEntriesOf(COMPOSE)
                .containsEntry("LEVERET_DATA", later.toString());
        assertThat(settings.remarks()).singleElement().asString().contains("release 0.1.0", later.toString());
    }

    @Test
    void anEmptyCookieIsNoSecret() {
        assertThatThrownBy(() -> read("\n", Map.of())).hasMessageContaining(".erlang.cookie: the file is empty");
    }
}

package io.leveret.model.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.ByteSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file means what it means to RabbitMQ 3.13.7, or stops the start. */
class SettingsMeaningTest {
    private static final String CONF = "rabbitmq.conf";
    private static final String PASSWORD = "LEVERET_DEFAULT_PASS";
    private static final String DISK = "LEVERET_DISK_FREE_LIMIT";

    @TempDir
    private Path folder;

    private final Map<String, String> environment = new HashMap<>();

    private Map<String, String> read() {
        environment.put("LEVERET_CONFIG_DIR", folder.toString());
        return RabbitMqSettings.read(environment, "mq1.example.test").environment();
    }

    private void write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"x$(V)y$( U ), xa$1yä", "'$(V)', a$1", "$(W), a$1", "$(default_user), anna", "$(V, $(V"})
    void aReferenceIsAVariableOrAnotherKey(String written, String meant) throws IOException {
        environment.putAll(Map.of("V", "a$1", "U", "ä", "W", "$(V)", "default_user", "bob"));
        write(CONF, "default_pass = " + written);
        write("conf.d/user.conf", "default_user = anna");

        assertThat(read()).containsEntry(PASSWORD, meant);
    }

    @ParameterizedTest
    @CsvSource({
        "default_pass = $(NO), rabbitmq.conf:1 default_pass: $(NO) is neither",
        "default_pass = $(EMPTY), no value",
        "default_pass = $(default_pass), circular",
        "include rabbitmq.conf, includes itself",
        "include [, neither a file name nor a pattern",
        "ssl_options.crl_check = peer, revoked certificates",
        "management.disable_basic_auth = true, would still accept passwords",
        "management.restrictions.operator_policy_changes.disabled = true, could still change"
    })
    void whatCannotBeHonouredStopsTheStart(String line, String reason) throws IOException {
        environment.put("EMPTY", "");
        write(CONF, line);

        assertThatThrownBy(this::read).hasMessageContaining(reason);
    }

    @Test
    void anIncludedFileStandsInThePlaceOfItsLine() throws IOException {
        write(CONF, "heartbeat = 1\ninclude more/*.conf\ninclude absent.conf\nchannel_max = 3");
        write("more/a.conf", "heartbeat = 2\nchannel_max = 2");

        assertThat(read()).containsEntry("LEVERET_HEARTBEAT", "2").containsEntry("LEVERET_CHANNEL_MAX", "3");
    }

    @Test
    void anAbsoluteLimitWinsUnlessALaterSourceReplacesIt() throws IOException {
        write(
                CONF,
                "disk_free_limit.absolute = 100MB\ndisk_free_limit.relative = 1.5\n"
                        + "vm_memory_high_watermark.absolute = 2Gi\nvm_memory_high_watermark.relative = 0.5");
        assertThat(read()).containsEntry(DISK, "100MB").containsEntry("LEVERET_VM_MEMORY_HIGH_WATERMARK", "2Gi");
        assertThat(ByteSize.parse("2Gi")).hasValue(2L << 30);

        write("advanced.config", "[{rabbit, [{vm_memory_high_watermark, 0.6}, {consumer_timeout, false}]}].");
        environment.put("RABBITMQ_DISK_FREE_LIMIT", "2.0");
        assertThat(read())
                .containsEntry(DISK, "2.0")
                .containsEntry("LEVERET_VM_MEMORY_HIGH_WATERMARK", "0.6")
                .containsEntry("LEVERET_CONSUMER_TIMEOUT_SECONDS", "0");

        environment.put("RABBITMQ_DISK_FREE_ABSOLUTE_LIMIT", "1GB");
        assertThat(read()).containsEntry(DISK, "1GB");
    }

    @Test
    void anApplicationsPasswordIsNotTheAdministrators() {
        environment.putAll(Map.of("RABBITMQ_DEFAULT_PASS", "admin", "RABBITMQ_PASSWORD", "app"));

        assertThat(read()).containsEntry(PASSWORD, "admin");
    }

    @Test
    void tlsBetweenNodesIsNotDroppedSilently() {
        environment.put("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "-proto_dist inet_tls");
        assertThatThrownBy(this::read).hasMessageContaining("LEVERET_TLS_CLUSTER=true");

        environment.put("LEVERET_TLS_CLUSTER", "true");
        assertThat(read()).containsEntry("LEVERET_TLS_CLUSTER", "true");
    }

    @Test
    void theDemandForCertificatesReachesTheAdmin() throws IOException {
        write(
                CONF,
                "management.ssl.cacertfile = /ca\nmanagement.ssl.verify = verify_peer\nmanagement.ssl.fail_if_no_peer_cert = true");

        assertThat(read())
                .containsEntry("LEVERET_ADMIN_TLS_CA", "/ca")
                .containsEntry("LEVERET_ADMIN_TLS_VERIFY_PEER", "true")
                .containsEntry("LEVERET_ADMIN_TLS_FAIL_IF_NO_PEER_CERT", "true");
    }

    @Test
    void aFileIsReadInItsEncodingOrRefused() throws IOException {
        Files.writeString(folder.resolve(CONF), "\uFEFFheartbeat = 7\rdefault_pass = Büro\r\n", UTF_16LE);
        assertThat(read()).containsEntry(PASSWORD, "Büro").containsEntry("LEVERET_HEARTBEAT", "7");

        Files.writeString(folder.resolve(CONF), "# Büro\ndefault_pass = Büro\n", ISO_8859_1);
        assertThatThrownBy(this::read).hasMessageContaining("rabbitmq.conf:2 this line is not UTF-8");
    }

    @Test
    void theEnvFileHasDefaultsAndTheLongHostName() throws IOException {
        Files.writeString(
                folder.resolve("rabbitmq-env.conf"),
                "# Büro\nNODENAME=rabbit@$(hostname -f)\nNODE_PORT=${SHOP_PORT:-5673}\n",
                ISO_8859_1);

        assertThat(read())
                .containsEntry("LEVERET_NODE_NAME", "rabbit@mq1.example.test")
                .containsEntry("LEVERET_AMQP_PORT", "5673");
    }
}

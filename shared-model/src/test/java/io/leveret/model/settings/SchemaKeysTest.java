package io.leveret.model.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.settings.SettingRule.Effect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each key of RabbitMQ 3.13.7 and 4 has an effect, is named in the log as having none, or stops the start on purpose. */
class SchemaKeysTest {
    /** Other keys have their effect only together with these. */
    private static final String BASE = """
            listeners.ssl.default = 5671
            ssl_options.verify = verify_peer
            management.ssl.certfile = /c
            """;

    /** Their sample needs a second key, or asks for what holds anyway. */
    private static final Set<String> NOT_ALONE = Set.of(
            "cluster_formation.dns.hostname",
            "cluster_formation.k8s.ordinal_start",
            "cluster_formation.peer_discovery_backend",
            "default_policies.operator.one.apply_to",
            "default_policies.operator.one.classic_queues.ha_params",
            "default_policies.operator.one.classic_queues.ha_sync_mode",
            "default_policies.operator.one.queue_pattern",
            "default_policies.operator.one.vhost_pattern",
            "log.console",
            "management.listener.ssl",
            "ssl_options",
            "ssl_options.fail_if_no_peer_cert");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"3.13.7, 800", "4, 100"})
    void noKeyIsUnknownOrSilentlyIgnored(String release, int minKeys) throws IOException {
        Catalogue catalogue = Catalogue.ofKeys();
        Map<String, String> plain = read("").environment();
        List<String> lines = Files.readAllLines(Path.of("src/test/resources/rabbitmq-" + release + "-keys.txt"));
        List<String> wrong = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] setting = line.split(" = ");
            SettingRule rule = catalogue.find(setting[0], setting[1]);
            if (rule == null) {
                wrong.add(line + ": unknown");
            } else if (!NOT_ALONE.contains(setting[0])) {
                try {
                    RabbitMqSettings read = read(line);
                    if (read.environment().equals(plain)
                            && !read.remarks().toString().contains(setting[0])) {
                        wrong.add(line + ": silently ignored");
                    } else if (rule.effect() != Effect.REFUSED
                            && read.remarks().toString().contains("stays off")) {
                        wrong.add(read.remarks().get(0));
                    }
                } catch (InvalidSettingsException e) {
                    if (rule.effect() != Effect.REFUSED) {
                        wrong.add(e.getMessage());
                    }
                }
            }
        }

        assertThat(lines).hasSizeGreaterThan(minKeys);
        assertThat(wrong).isEmpty();
    }

    private RabbitMqSettings read(String line) throws IOException {
        Files.writeString(directory.resolve("rabbitmq.conf"), BASE + line);
        Files.writeString(
                directory.resolve("enabled_plugins"), "[rabbitmq_prometheus,rabbitmq_web_stomp,rabbitmq_web_mqtt].");
        return RabbitMqSettings.read(Map.of("LEVERET_CONFIG_DIR", directory.toString()), "mq1");
    }
}

package io.leveret.model.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.Plugins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttKeysTest {
    private static final String ANONYMOUS = "LEVERET_MQTT_ALLOW_ANONYMOUS";

    private final Map<String, String> env = new HashMap<>();

    @TempDir
    private Path directory;

    @BeforeEach
    void enablePlugins() throws IOException {
        env.put("LEVERET_CONFIG_DIR", directory.toString());
        Files.writeString(
                directory.resolve("enabled_plugins"), "[rabbitmq_prometheus,rabbitmq_stomp,rabbitmq_web_mqtt].");
    }

    @Test
    void pluginNameAloneDoesNotAllowAnonymousClients() throws IOException {
        RabbitMqSettings settings = read("mqtt.default_user = device");

        assertThat(settings.environment()).containsEntry("LEVERET_MQTT", "true").containsEntry(ANONYMOUS, "false");
        assertThat(settings.remarks()).singleElement().asString().contains("mqtt.allow_anonymous");
    }

    @Test
    void explicitSettingsDecideAboutAnonymousClients() throws IOException {
        assertThat(read("mqtt.allow_anonymous = true").environment()).containsEntry(ANONYMOUS, "true");
        assertThat(read("mqtt.allow_anonymous = false").remarks()).isEmpty();
        env.put("LEVERET_MQTT", "true");
        assertThat(read("").environment()).doesNotContainKey(ANONYMOUS);
        assertThat(read("anonymous_login_user = none").environment()).containsEntry(ANONYMOUS, "false");
    }

    @ParameterizedTest
    @CsvSource({
        "mqtt.subscription_ttl = 1500, 2",
        "mqtt.subscription_ttl = undefined, infinity",
        "mqtt.subscription_ttl = 1000;mqtt.max_session_expiry_interval_seconds = 7, 7",
        "mqtt.max_session_expiry_interval_seconds = 7;mqtt.subscription_ttl = 1000, 7"
    })
    void convertsSubscriptionTtl(String lines, String seconds) throws IOException {
        assertThat(read(lines.replace(';', '\n')).environment())
                .containsEntry("LEVERET_MQTT_MAX_SESSION_EXPIRY_SECONDS", seconds);
    }

    @ParameterizedTest
    @CsvSource({
        "mqtt.prefetch = many, MQTT, rabbitmq_stomp",
        "mqtt.alow_anonymous = false, MQTT, rabbitmq_stomp",
        "mqtt.ssl_cert_client_id_from = distinguished_name, MQTT, rabbitmq_stomp",
        "stomp.implicit_connect = 3, STOMP, rabbitmq_mqtt rabbitmq_web_mqtt"
    })
    void invalidKeyDisablesOnlyItsProtocol(String line, String protocol, String remaining) throws IOException {
        RabbitMqSettings settings = read(line);

        assertThat(Plugins.optionalIn(settings.environment())).containsExactly(remaining.split(" "));
        assertThat(settings.remarks().get(0)).startsWith(protocol + " stays off");
    }

    @Test
    void validatorErrorDisablesOnlyItsProtocol() {
        RabbitMqSettings settings = RabbitMqSettings.read(
                env, "mq1", vars -> OptionalProtocol.MQTT.isEnabledIn(vars) ? List.of("no certificate") : List.of());

        assertThat(Plugins.optionalIn(settings.environment())).containsExactly(Plugins.STOMP);
    }

    @Test
    void otherErrorsStillStopTheNode() {
        assertThatThrownBy(() -> read("heartbeat = x\nmqtt.prefetch = x")).hasMessageContaining("heartbeat");
    }

    @Test
    void readsErlangTerms() throws IOException {
        Files.writeString(directory.resolve("advanced.config"), """
                [{rabbitmq_mqtt, [{vhost, <<"iot">>}, {tcp_listeners, []}, {ssl_listeners, [{"127.0.0.1", 8883}]},
                                  {subscription_ttl, 1800000}, {num_tcp_acceptors, 10},
                                  {tcp_listen_options, [binary, {backlog, 128}]}]},
                 {rabbitmq_web_mqtt, [{tcp_config, [{port, 9001}]}, {ssl_config, []}, {cowboy_opts, []}]}].
                """);

        assertThat(read("ssl_options.certfile = /c").environment())
                .containsEntry("LEVERET_MQTT_VHOST", "iot")
                .containsEntry("LEVERET_MQTT_PORT", "none")
                .containsEntry("LEVERET_MQTT_TLS_PORT", "127.0.0.1:8883")
                .containsEntry("LEVERET_TLS_CERTIFICATE", "/c")
                .containsEntry("LEVERET_TLS_PORT", "none")
                .containsEntry("LEVERET_MQTT_MAX_SESSION_EXPIRY_SECONDS", "1800")
                .containsEntry("LEVERET_WEB_MQTT_PORT", "9001");
    }

    private RabbitMqSettings read(String conf) throws IOException {
        Files.writeString(directory.resolve("rabbitmq.conf"), conf);
        return RabbitMqSettings.read(env, "mq1");
    }
}

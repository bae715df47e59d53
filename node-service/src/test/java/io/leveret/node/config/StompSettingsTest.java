package io.leveret.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.clients.Passcode;
import io.leveret.node.clients.websocket.Framing;
import io.leveret.node.clients.websocket.WebSocketConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** From RabbitMQ's files to the ports of a node. */
class StompSettingsTest {
    @TempDir
    private Path directory;

    /** @param file its lines, with semicolons between them */
    private NodeConfig read(String plugin, String file, String variable) throws IOException {
        return NodeConfig.fromEnvironment(RabbitMqSettings.read(environment(plugin, file, variable), "localhost")
                .environment());
    }

    private Map<String, String> environment(String plugin, String file, String variable) throws IOException {
        Files.writeString(directory.resolve("enabled_plugins"), "[" + plugin + "].");
        Files.writeString(directory.resolve("rabbitmq.conf"), file.replace(';', '\n'));
        Map<String, String> environment = new HashMap<>(Map.of(
                "LEVERET_CONFIG_DIR",
                directory.toString(),
                "LEVERET_SECRET",
                "0123456789abcdef",
                "LEVERET_INITIAL_MEMBERS",
                "rabbit1@localhost=127.0.0.1"));
        if (!variable.isEmpty()) {
            environment.put(variable.split("=")[0], variable.split("=")[1]);
        }
        return environment;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '' | stomp.listeners.tcp.1 = 7;web_stomp.ssl.crl_check = true | '' | ''
            '' | stomp.unknown = 1;web_stomp.unknown = 1 | '' | ''
            rabbitmq_stomp | web_stomp.tcp.port = 7;web_stomp.unknown = 1 | '' | stomp 61613
            rabbitmq_stomp | [{rabbitmq_stomp, [{num_tcp_acceptors, 3}]}]. | '' | stomp 61613
            rabbitmq_web_stomp | web_stomp.ws_opts.compress = false | '' | stomp 61613, http/web-stomp 15674
            rabbitmq_web_stomp | '' | '' | stomp 61613, http/web-stomp 15674
            rabbitmq_web_stomp | '' | LEVERET_STOMP=false | http/web-stomp 15674
            '' | stomp.listeners.tcp.1 = 7 | LEVERET_STOMP=true | stomp 7
            '' | '' | RABBITMQ_PLUGINS=rabbitmq_management,rabbitmq_stomp | stomp 61613
            rabbitmq_stomp | stomp.listeners.tcp = none;stomp.listeners.ssl.1 = 8;ssl_options.certfile = /c;ssl_options.keyfile = /k | '' | stomp/ssl 8
            rabbitmq_web_stomp | stomp.listeners.tcp = none;web_stomp.tcp.listener = none;web_stomp.ssl.port = 9;web_stomp.ssl.certfile = /c;web_stomp.ssl.keyfile = /k | '' | https/web-stomp 9
            rabbitmq_web_stomp | [{rabbitmq_stomp, [{tcp_listeners, [7]}]}, {rabbitmq_web_stomp, [{tcp_config, [{port, 8}]}]}]. | '' | stomp 7, http/web-stomp 8
            rabbitmq_stomp | [{rabbitmq_stomp, [{tcp_listeners, []}]}]. | '' | ''
            """)
    void onlyAnEnabledPluginOpensPorts(String plugin, String file, String variable, String ports) throws IOException {
        assertThat(ClientListener.allOf(read(plugin, file, variable)).stream()
                        .skip(1)
                        .map(each -> each.protocol() + " " + each.address().getPort())
                        .collect(Collectors.joining(", ")))
                .isEqualTo(ports);
    }

    @Test
    void theKeysOfWebStompApply() throws IOException {
        WebListeners web = read("rabbitmq_web_stomp", """
                web_stomp.ws_path = /stomp
                web_stomp.ws_frame = binary
                web_stomp.use_http_auth = true
                web_stomp.allow_origins.1 = https://Shop.example
                web_stomp.proxy_protocol = true
                stomp.max_frame_size = 1000
                """, "LEVERET_TRUSTED_PROXIES=10.0.0.0/8")
                .stomp()
                .web();

        assertThat(web.sockets())
                .isEqualTo(new WebSocketConfig("/stomp", Framing.BINARY, 1000, Set.of("https://shop.example"), true));
        assertThat(web.proxies()).isNotNull();
    }

    @Test
    void oneOriginNeedsNoNumber() throws IOException {
        WebListeners web = read("rabbitmq_web_stomp", "web_stomp.allow_origins = https://shop.example", "")
                .stomp()
                .web();

        assertThat(web.sockets().origins()).containsExactly("https://shop.example");
    }

    @Test
    void theDefaultUserCanBeChangedOrRemoved() throws IOException {
        String terms = "[{rabbitmq_stomp, [{default_user, [%s]}]}].";

        assertThat(read("rabbitmq_stomp", terms.formatted("{login, \"a\"}, {passcode, \"b\"}"), "")
                        .stomp()
                        .defaultLogin())
                .isEqualTo(new Passcode("a", "b"));
        assertThat(read("rabbitmq_stomp", terms.formatted(""), "").stomp().defaultLogin())
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "stomp.listeners.ssl.1 = 61614, ssl_options.certfile",
        "web_stomp.ssl.port = 15673, LEVERET_WEB_STOMP_TLS_CERTIFICATE",
        "web_stomp.allow_origins.1 = shop.example, https://app.example.com",
        "web_stomp.allow_origin.1 = https://shop.example, did you mean web_stomp.allow_origins",
        "web_stomp.ssl.verfy = verify_peer, did you mean web_stomp.ssl.verify",
        "stomp.default_usr = none, did you mean stomp.default_user",
        "web_stomp.ws_path = ws, LEVERET_WEB_STOMP_PATH",
        "web_stomp.ssl.crl_check = true, revocation",
        "web_stomp.ssl.port = 9;web_stomp.ssl.certfile = /absent.crt;web_stomp.ssl.keyfile = /absent.key, /absent.",
        "stomp.listeners.ssl.1 = 8;ssl_options.certfile = /absent.crt;ssl_options.keyfile = /absent.key, /absent."
    })
    void aWrongSettingKeepsOnlyStompOff(String lines, String words) throws IOException {
        RabbitMqSettings settings = RabbitMqSettings.read(
                environment("rabbitmq_web_stomp", lines, ""), "localhost", StompSettings::validate);

        NodeConfig config = NodeConfig.fromEnvironment(settings.environment());
        assertThat(settings.remarks().get(0)).contains("STOMP stays off", words);
        assertThat(ClientListener.allOf(config))
                .extracting(ClientListener::protocol)
                .containsExactly("amqp");
        assertThat(config.stomp().plugins()).isEmpty();
        assertThat(config.tls()).isNull();
    }

    @Test
    void anotherWrongSettingStillStopsTheStart() {
        assertThatThrownBy(() -> read("rabbitmq_stomp", "stomp.default_usr = none;heartbeet = 3", ""))
                .hasMessageContaining("heartbeet");
    }
}

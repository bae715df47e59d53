package io.leveret.model.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Any text is read or refused with a reason. The tests mutate valid texts with a fixed seed; a coverage-guided fuzzer
 * can call the public method, as docs/internals/testing.md describes.
 */
public class TextParsersFuzzTest {
    private static final JsonMapper JACKSON = new JsonMapper();

    private static final String JSON = """
            {"a": [1, -2.5e3, true, null, "x\\n\\u00e4\\ud83d\\udc07"], /* b */ 'c': {"d": "^ha\\.",}} // e""";

    private static final String CONF = """
            listeners.tcp.1 = 127.0.0.1:5672 # one
            default_pass = 'a#b'
            disk_free_limit.absolute = 2GB
            consumer_timeout = 1000
            loopback_users.guest = false
            cluster_formation.peer_discovery_backend = k8s
            cluster_formation.target_cluster_size_hint = 3
            """;

    private static final String TERMS = """
            [{rabbit, [{tcp_listeners, [{"127.0.0.1", 5672}]}, {vm_memory_high_watermark, 0.4}, % one
                       {cluster_nodes, {['rabbit@a'], disc}}, {loopback_users, [<<"guest">>]}]},
             {rabbitmq_shovel, [{shovels, [{s, [{source, [{uris, ["amqp://"]}, {queue, <<"q">>},
                {declarations, [{'queue.declare', [durable, {arguments, [{<<"x">>, long, 1}]}]}]}]},
                {reconnect_delay, 2.5}]}]}]}].
            """;

    /** For Jazzer. The first byte chooses the parser. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length > 0) {
            List<Consumer<byte[]>> parsers =
                    List.of(TextParsersFuzzTest::json, TextParsersFuzzTest::terms, TextParsersFuzzTest::conf);
            parsers.get(Math.floorMod(input[0], parsers.size())).accept(Arrays.copyOfRange(input, 1, input.length));
        }
    }

    private static void json(byte[] text) {
        Object value;
        try {
            value = LenientJson.read(text);
        } catch (NotJsonException e) {
            assertThat(e.getMessage()).startsWith("line ");
            return;
        }
        JsonNode standard;
        try {
            standard = JACKSON.readTree(new String(text, UTF_8));
        } catch (JacksonException onlyLenient) {
            return;
        }
        // Half of a surrogate pair is replaced on purpose.
        if (!JACKSON.writeValueAsString(value).contains("\uFFFD")) {
            assertThat(JACKSON.readTree(JACKSON.writeValueAsString(value))).isEqualTo(standard);
        }
    }

    private static void conf(byte[] text) {
        SettingMap settings = new SettingMap();
        List<Setting> written = new ArrayList<>();
        ConfFormat.read("f", new String(text, UTF_8), written, line -> {}, new ArrayList<>(), new ArrayList<>());
        ReferenceExpander.apply(written, Map.of(), settings, new SettingsReport());
        translate(settings);
    }

    private static void terms(byte[] text) {
        SettingMap settings = new SettingMap();
        try {
            ClassicFormat.read("f", ErlangTermReader.read(new String(text, UTF_8)), settings, new ArrayList<>());
        } catch (ErlangTermReader.TermSyntaxException e) {
            assertThat(e.line()).isPositive();
        }
        translate(settings);
    }

    private static void translate(SettingMap settings) {
        SettingsReport remarks = new SettingsReport();
        Map<String, String> variables = new HashMap<>();
        PeerDiscoverySettings discovery = new PeerDiscoverySettings("pod-1", false, remarks);
        new SettingsTranslator(variables, remarks, discovery).translate(settings);
        discovery.members(discovery.nodeName(null), variables);
        remarks.lines();
    }

    @Test
    void lenientJson() {
        mutate(JSON, 5_000, TextParsersFuzzTest::json);
    }

    @Test
    void rabbitMqConf() {
        mutate(CONF, 200, TextParsersFuzzTest::conf);
    }

    @Test
    void erlangTerms() {
        mutate(TERMS, 500, TextParsersFuzzTest::terms);
    }

    /** Replaces some pieces of the text by other pieces of it, or by any byte. */
    private static void mutate(String valid, int rounds, Consumer<byte[]> parser) {
        Random random = new Random(Long.getLong("fuzz.seed", 1));
        for (int round = Integer.getInteger("fuzz.rounds", rounds); round > 0; round--) {
            StringBuilder text = new StringBuilder(valid);
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                int from = random.nextInt(valid.length());
                String piece = random.nextInt(4) == 0
                        ? Character.toString(random.nextInt(256))
                        : valid.substring(from, Math.min(valid.length(), from + random.nextInt(12)));
                int at = random.nextInt(text.length());
                text.replace(at, at + random.nextInt(6), piece);
            }
            assertThatCode(() -> parser.accept(text.toString().getBytes(StandardCharsets.ISO_8859_1)))
                    .as("%s", text)
                    .doesNotThrowAnyException();
        }
    }
}

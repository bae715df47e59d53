package io.leveret.model.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.TextFile;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import io.leveret.testing.SavedAs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** However a file was saved, it gives the same result as a clean one, or a message that names the cause. */
class SavedFilesTest {
    private static final String SECRET = "zwölf-hasen-im-klee\n";

    @TempDir
    private Path directory;

    private final Map<String, String> env = new HashMap<>();

    private enum Kind {
        CONF("rabbitmq.conf", "# Grüße\n\nheartbeat = 7\ndefault_pass = Büro\n"),
        CONF_D("conf.d/10-user.conf", "default_pass = 'Büro #1'\nheartbeat = 7\n"),
        TERMS("advanced.config", "% Grüße\n[{rabbit, [\n  {default_pass, <<\"Büro\"/utf8>>}\n]}].\n"),
        ENV("rabbitmq-env.conf", "NODENAME=hare@mq1\n\nDEFAULT_PASS=\"Büro\" # Grüße\n"),
        PLUGINS("enabled_plugins", "% Grüße\n[rabbitmq_prometheus,\n rabbitmq_stomp].\n"),
        PASSWORD("password", "Büro\n");

        final String file;
        final String text;

        Kind(String file, String text) {
            this.file = file;
            this.text = text;
        }
    }

    static Stream<Arguments> kindsAndForms() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(SavedAs.values()).map(form -> Arguments.of(kind, form)));
    }

    private RabbitMqSettings read(String name, byte[] content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, content);
        env.put("LEVERET_CONFIG_DIR", directory.toString());
        switch (name) {
            case "password" -> env.put("RABBITMQ_DEFAULT_PASS_FILE", file.toString());
            case "cookie" -> env.put("RABBITMQ_ERLANG_COOKIE_FILE", file.toString());
            case "secret" -> env.put("LEVERET_SECRET_FILE", file.toString());
            default -> env.put("LEVERET_STATE_DIR", directory.toString());
        }
        return RabbitMqSettings.read(env, "mq1");
    }

    @ParameterizedTest
    @MethodSource("kindsAndForms")
    void aSettingsFileKeepsItsMeaning(Kind kind, SavedAs form) throws IOException {
        RabbitMqSettings clean = read(kind.file, kind.text.getBytes(StandardCharsets.UTF_8));
        assertThat(clean.remarks()).isEmpty();
        assertThat(clean.environment()).containsKey(kind == Kind.PLUGINS ? "LEVERET_STOMP" : "LEVERET_DEFAULT_PASS");

        if (form != SavedAs.WINDOWS_1252 || kind == Kind.PLUGINS) {
            assertThat(read(kind.file, form.encode(kind.text))).isEqualTo(clean);
        } else {
            assertThat(messages(kind.file, form.encode(kind.text)))
                    .contains(Path.of(kind.file).getFileName().toString(), "Save the file as UTF-8");
        }
    }

    private String messages(String name, byte[] content) throws IOException {
        try {
            return read(name, content).remarks().toString();
        } catch (InvalidSettingsException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Forms that were always readable keep their value, because the stored data depends on the secret. */
    @ParameterizedTest
    @EnumSource
    void aSecretKeepsItsValueOrTheCauseIsNamed(SavedAs form) throws IOException {
        Path file = Files.write(directory.resolve("secret"), form.encode(SECRET));
        switch (form) {
            case WINDOWS_1252 -> assertThatThrownBy(() -> SecretFile.read(file)).hasMessageContaining("not UTF-8");
            case BYTE_ORDER_MARK -> {
                assertThat(SecretFile.read(file)).isEqualTo("\uFEFF" + SECRET.strip());
                for (String name : new String[] {".erlang.cookie", "cookie", "secret"}) {
                    assertThat(messages(name, form.encode(SECRET))).containsOnlyOnce("a byte order mark is part of");
                }
            }
            case UTF_16_WITHOUT_MARK ->
                assertThat(messages("secret", form.encode("twelve-hares"))).contains("UTF-16");
            default -> {
                assertThat(SecretFile.read(file)).isEqualTo(SECRET.strip());
                for (String name : new String[] {".erlang.cookie", "cookie"}) {
                    RabbitMqSettings settings = read(name, form.encode(SECRET));
                    assertThat(settings.environment()).containsEntry("LEVERET_SECRET", Cookie.secret(SECRET));
                    assertThat(settings.remarks()).isEmpty();
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            password          | "marrow"                                | RABBITMQ_DEFAULT_PASS_FILE: the quotes
            secret            | 'marrow-and-clover'                     | secret: the quotes
            .erlang.cookie    | "marrow-and-clover"                     | the Erlang cookie: the quotes
            rabbitmq-env.conf | DEFAULT_PASS=“marrow”                   | RABBITMQ_DEFAULT_PASS: the quotes
            rabbitmq-env.conf | DEFAULT_PASS=marrow\u00a0 | RABBITMQ_DEFAULT_PASS: a no-break space
            advanced.config   | [{rabbit, [{default_pass, “marrow”}]}]. | advanced.config:1 default_pass: the quotes
            """)
    void strayCharactersAreNamedWithoutTheValue(String name, String text, String warning) throws IOException {
        assertThat(messages(name, text.getBytes(StandardCharsets.UTF_8)))
                .contains(warning)
                .doesNotContain("marrow");
    }

    @Test
    void anInvisibleCauseIsNamed() throws IOException {
        assertThat(messages("password", new byte[0])).contains("RABBITMQ_DEFAULT_PASS_FILE", "is empty");
        assertThat(messages("cookie", new byte[0])).contains("RABBITMQ_ERLANG_COOKIE_FILE");
        assertThat(messages("rabbitmq.conf", "heartbeat =\u00a07".getBytes(StandardCharsets.UTF_8)))
                .contains("rabbitmq.conf:1 heartbeat", "because it has a no-break space");
    }

    @Test
    void aVariableThatTheLocaleCannotDecodeIsNamed() {
        assertThat(RabbitMqSettings.read(Map.of("LEVERET_DEFAULT_PASS", "B\uFFFDro"), "mq1")
                        .remarks())
                .singleElement()
                .asString()
                .contains("LEVERET_DEFAULT_PASS", "LANG=C.UTF-8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rabbitmq.conf   | __heartbeat_= 7
            advanced.config | [{rabbit,_[__{heartbeat,_7_}]}].
            """)
    void anExampleFromAWebPageMayHaveNoBreakSpaces(String name, String text) throws IOException {
        assertThat(read(name, text.replace('_', '\u00a0').getBytes(StandardCharsets.UTF_8))
                        .environment())
                .containsEntry("LEVERET_HEARTBEAT", "7");
    }

    @ParameterizedTest
    @EnumSource
    void definitionsKeepTheirMeaning(SavedAs form) throws IOException, NotJsonException {
        byte[] saved = form.encode("{\n  \"name\": \"Büro\"\n}\n");
        Path file = Files.write(directory.resolve("definitions.json"), saved);
        if (form == SavedAs.WINDOWS_1252) {
            assertThatThrownBy(() -> LenientJson.read(saved)).hasMessageContainingAll("line 2", "not UTF-8");
            assertThatThrownBy(() -> TextFile.read(file)).hasMessageContainingAll("line 2", "not UTF-8");
        } else {
            assertThat(LenientJson.read(saved)).isEqualTo(Map.of("name", "Büro"));
            assertThat(LenientJson.read(TextFile.read(file))).isEqualTo(Map.of("name", "Büro"));
        }
    }
}

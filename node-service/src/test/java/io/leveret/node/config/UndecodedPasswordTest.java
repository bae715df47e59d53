package io.leveret.node.config;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.settings.VhostDefaults;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UndecodedPasswordTest {
    private static final String UNDECODED = "B\uFFFDro";

    @ParameterizedTest
    @ValueSource(strings = {"PASS", "USER", "VHOST", "PERMISSION_READ"})
    void anUndecodedDefaultStopsOnlyANewCluster(String suffix) {
        Map<String, String> env =
                new HashMap<>(Map.of("LEVERET_SECRET", ControlFixture.SECRET, "LEVERET_DEFAULT_PASS", "x"));
        env.put("LEVERET_DEFAULT_" + suffix, UNDECODED);
        BootstrapSettings settings = NodeConfig.fromEnvironment(env).bootstrap();

        assertThatThrownBy(() -> settings.formCommand(null, new SecureRandomness()))
                .hasMessageContainingAll(suffix.replace("READ", "*"), "not valid UTF-8")
                .hasMessageNotContaining(UNDECODED);
    }

    @Test
    void isNeverStoredButKeepsWorkingForAnExistingUser(@TempDir Path directory) throws Exception {
        String user = "{\"name\":\"ann\",\"tags\":\"\",\"password\":\"" + UNDECODED + "\"}";
        String definitions = "{\"users\":[" + user + "]}";
        String login = "{\"username\":\"ann\",\"peer_host\":\"127.0.0.1\",\"password\":\"" + UNDECODED + "\"}";
        try (ControlFixture node = new ControlFixture(
                directory, Map.of(VhostDefaults.VARIABLE, "default_users.ann.password=" + UNDECODED))) {
            expect(400, "not valid UTF-8", node.ask("PUT", "/users/ann", user));
            expect(400, "not valid UTF-8", node.ask("POST", "/definitions", definitions));
            expect(201, node.ask("PUT", "/vhosts/new", "{}"));
            expect(200, "\"password_hash\":\"\"", node.get("/users/ann"));

            String hash = PasswordHash.of(UNDECODED, new byte[4]);
            expect(204, node.ask("PUT", "/users/ann", "{\"tags\":\"\",\"password_hash\":\"" + hash + "\"}"));

            expect(200, node.ask("POST", "/authenticate", login));
            expect(204, node.ask("PUT", "/users/ann", user));
            expect(204, node.ask("POST", "/definitions", definitions));
        }
    }
}

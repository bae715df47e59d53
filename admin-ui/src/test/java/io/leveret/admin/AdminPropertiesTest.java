package io.leveret.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySourcesPropertyResolver;
import org.springframework.core.io.FileSystemResource;

class AdminPropertiesTest {
    @Test
    void anInvalidPortIsNamed() {
        assertThatThrownBy(() -> AdminProperties.of(Map.of("LEVERET_ADMIN_PORT", "x")))
                .hasMessageContaining("LEVERET_ADMIN_PORT: invalid port \"x\" (expected 1 to 65535)");
        assertThat(AdminProperties.of(Map.of("LEVERET_ADMIN_PORT", "0"))).containsEntry("LEVERET_ADMIN_PORT", "0");
    }

    @Test
    void theDatabaseOpensInARelativeDataDirectory() throws IOException, SQLException {
        Path relative = Files.createTempDirectory(Path.of("target"), "site-b");
        MutablePropertySources sources = new MutablePropertySources();
        new YamlPropertySourceLoader()
                .load("yaml", new FileSystemResource("src/main/resources/application.yaml"))
                .forEach(sources::addLast);
        sources.addLast(new MapPropertySource("env", AdminProperties.of(Map.of("LEVERET_DATA", relative.toString()))));
        String url = new PropertySourcesPropertyResolver(sources).getRequiredProperty("spring.datasource.url");

        DriverManager.getConnection(url).close();

        assertThat(relative.resolve("admin/history.mv.db")).exists();
    }

    @Test
    void theAdminAsksAllMembersUnlessItsNodesAreGiven() {
        String members = "a@h1=h1,b@h2=[fd00::2]:1:2:3:4";

        assertThat(AdminProperties.of(Map.of("LEVERET_INITIAL_MEMBERS", members)))
                .containsEntry("LEVERET_NODES", "h1:15681,[fd00::2]:4");
        assertThat(AdminProperties.of(Map.of("LEVERET_INITIAL_MEMBERS", members, "LEVERET_NODES", "h3:1")))
                .containsEntry("LEVERET_NODES", "h3:1");
    }

    @Test
    void anAdminBesideANodeAsksItFirstAndAnswersForIt() {
        assertThat(AdminProperties.of(Map.of("LEVERET_INITIAL_MEMBERS", "a@x=h1,b@x=h2", "LEVERET_NODE_NAME", "b@x")))
                .containsEntry("LEVERET_NODES", "h2:15681,h1:15681")
                .containsEntry("leveret.own-node", "b@x");
    }

    @Test
    void clientCertificatesAreDemandedOrTheAdminDoesNotStart() {
        Map<String, String> variables = new HashMap<>(Map.of(
                "LEVERET_ADMIN_TLS_CERTIFICATE",
                "/c",
                "LEVERET_ADMIN_TLS_VERIFY_PEER",
                "true",
                "LEVERET_ADMIN_TLS_FAIL_IF_NO_PEER_CERT",
                "true"));
        assertThatThrownBy(() -> AdminProperties.of(variables)).hasMessageContaining("needs LEVERET_ADMIN_TLS_CA");

        variables.put("LEVERET_ADMIN_TLS_CA", "/ca");
        assertThat(AdminProperties.of(variables))
                .containsEntry("server.ssl.client-auth", "need")
                .containsEntry("spring.ssl.bundle.pem.admin.truststore.certificate", "/ca");
    }

    @Test
    void aProxyIsNamedByItsAddress() {
        assertThatThrownBy(() -> AdminProperties.of(Map.of("LEVERET_ADMIN_TRUSTED_PROXIES", "haproxy")))
                .hasMessageContaining("LEVERET_ADMIN_TRUSTED_PROXIES: 'haproxy' is neither");
    }

    @Test
    void aCertificateBringsTls() {
        assertThat(AdminProperties.of(Map.of())).doesNotContainKey("server.ssl.bundle");
        assertThat(AdminProperties.of(Map.of("LEVERET_ADMIN_TLS_CERTIFICATE", "/c", "LEVERET_ADMIN_TLS_KEY", "/k")))
                .containsEntry("server.ssl.bundle", "admin")
                .containsEntry("spring.ssl.bundle.pem.admin.keystore.private-key", "/k");
    }

    @Test
    void aPathPrefixAndVersionsOfTlsApply() {
        assertThat(AdminProperties.of(Map.of(
                        "LEVERET_ADMIN_PATH_PREFIX", "mq/",
                        "LEVERET_ADMIN_TLS_CERTIFICATE", "/c",
                        "LEVERET_ADMIN_TLS_VERSIONS", "tlsv1.3")))
                .containsEntry("server.servlet.context-path", "/mq")
                .containsEntry("spring.ssl.bundle.pem.admin.options.enabled-protocols", "TLSv1.3");
        assertThatThrownBy(() -> AdminProperties.of(Map.of("LEVERET_ADMIN_PATH_PREFIX", "/a b")))
                .hasMessageContaining("management.path_prefix");
    }
}

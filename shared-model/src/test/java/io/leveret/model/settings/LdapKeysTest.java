package io.leveret.model.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LdapKeysTest {
    @TempDir
    private Path directory;

    private RabbitMqSettings read(String conf, String terms) throws IOException {
        Files.writeString(directory.resolve("rabbitmq.conf"), conf);
        Files.writeString(directory.resolve("advanced.config"), "[{rabbitmq_auth_backend_ldap, [" + terms + "]}].");
        Files.writeString(directory.resolve("enabled_plugins"), "[rabbitmq_prometheus, rabbitmq_auth_backend_ldap].");
        return RabbitMqSettings.read(Map.of("LEVERET_CONFIG_DIR", directory.toString()), "mq1");
    }

    @Test
    void termsHaveOtherNamesAndReplaceTheKeys() throws IOException {
        RabbitMqSettings settings = read("""
                auth_backends.1 = ldap
                auth_ldap.servers.1 = old
                auth_ldap.other_bind = anon
                """, """
                {servers, ["a", "b"]}, {pool_size, 8}, {other_bind, {"cn=mq", "a:b"}},
                {ssl_options, [{server_name_indication, "ldap"}, {versions, ['tlsv1.3']}]},
                {ssl_hostname_verification, wildcard},
                {vhost_access_query, {for, [{vhost, <<"/">>, {match, "${username}", "\\\\."}}]}}""");

        assertThat(settings.environment())
                .containsEntry("LEVERET_LDAP_SERVERS", "a,b")
                .containsEntry("LEVERET_LDAP_POOL_SIZE", "8")
                .containsEntry("LEVERET_LDAP_OTHER_BIND_DN", "cn=mq")
                .containsEntry("LEVERET_LDAP_OTHER_BIND_PASSWORD", "a:b")
                .doesNotContainKey("LEVERET_LDAP_OTHER_BIND")
                .containsEntry("LEVERET_LDAP_TLS_SERVER_NAME", "ldap")
                .containsEntry("LEVERET_LDAP_TLS_VERSIONS", "tlsv1.3")
                .containsEntry("LEVERET_LDAP_TLS_HOSTNAME_VERIFICATION", "wildcard")
                .containsEntry(
                        "LEVERET_LDAP_VHOST_ACCESS_QUERY",
                        "{for,[{vhost,<<\"/\">>,{match,\"${username}\",\"\\\\.\"}}]}");
        assertThat(settings.remarks()).isEmpty();
    }

    @Test
    void sslOptionsReplaceAllButTheHostnameVerification() throws IOException {
        String conf = "auth_backends.1 = ldap\nauth_ldap.ssl_options.depth = 1\n";
        String options = "{ssl_options, [{verify, verify_peer}]}";

        assertThat(read(conf + "auth_ldap.ssl_options.hostname_verification = wildcard", options)
                        .environment())
                .containsEntry("LEVERET_LDAP_TLS_HOSTNAME_VERIFICATION", "wildcard")
                .doesNotContainKey("LEVERET_LDAP_TLS_DEPTH");
        assertThat(read(conf, "{ssl_hostname_verification, wildcard}, " + options)
                        .environment())
                .containsEntry("LEVERET_LDAP_TLS_HOSTNAME_VERIFICATION", "wildcard");
    }

    @Test
    void serversWithoutTheBackendGetARemark() throws IOException {
        String server = "auth_ldap.servers.1 = a\nauth_cache.cached_backend = ldap\n";

        assertThat(read(server, "").remarks())
                .containsExactly(
                        "auth_cache.*: no effect, because auth_backends does not name cache",
                        "auth_ldap.*: no effect, because auth_backends does not name ldap");
        assertThat(read(server + "auth_backends.1 = cache", "").remarks()).isEmpty();
    }

    @Test
    void anEncryptedPasswordIsRefused() {
        assertThatThrownBy(() -> read("", "{other_bind, {\"cn=mq\", {encrypted, <<\"abc\">>}}}"))
                .hasMessageContaining("encrypted values cannot be read");
    }
}

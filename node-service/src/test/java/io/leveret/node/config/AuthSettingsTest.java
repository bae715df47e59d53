package io.leveret.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.broker.auth.ChainSettings;
import io.leveret.node.broker.auth.ldap.LdapSettings;
import io.leveret.node.broker.auth.ldap.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values of the LDAP, HTTP and cache keys with which RabbitMQ starts. */
class AuthSettingsTest {
    @TempDir
    private Path directory;

    private ChainSettings read(String lines, String ldapTerms) throws IOException {
        Files.writeString(directory.resolve("rabbitmq.conf"), """
                auth_backends.1 = cache
                auth_backends.2 = http
                auth_cache.cached_backend = ldap
                auth_ldap.servers.1 = localhost
                """ + lines);
        Files.writeString(directory.resolve("advanced.config"), "[{rabbitmq_auth_backend_ldap, [" + ldapTerms + "]}].");
        return AuthSettings.read(new EnvironmentSettings(
                RabbitMqSettings.read(Map.of("LEVERET_CONFIG_DIR", directory.toString()), "localhost")
                        .environment()));
    }

    private LdapSettings ldap(String lines, String terms) throws IOException {
        return (LdapSettings) read(lines, terms).backends().get("ldap");
    }

    @Test
    void theCacheMayLastForHours() throws IOException {
        assertThat(read("auth_cache.cache_ttl = 21600000", "").cacheTime()).isEqualTo(Duration.ofHours(6));
        assertThat(read("auth_cache.cache_ttl = 999999999999999999", "")
                        .cacheTime()
                        .toNanos())
                .isPositive();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "auth_cache.cache_ttl = 0",
                "auth_ldap.timeout = 9999999999",
                "auth_ldap.idle_timeout = 9999999999",
                "auth_ldap.connection_pool_size = 5000",
                "auth_http.request_timeout = 9999999999",
                "auth_http.connection_timeout = 9999999999"
            })
    void noNumberIsTooLarge(String line) {
        assertThatCode(() -> read(line, "")
                        .backends()
                        .values()
                        .forEach(backend -> backend.open(() -> 0).close()))
                .doesNotThrowAnyException();
    }

    @Test
    void aTimeoutInSecondsAndTooManyServersFallBackToWhatWorks() throws IOException {
        assertThat(ldap("auth_ldap.timeout = 15", "").servers().timeout()).isEqualTo(Duration.ofSeconds(4));
        String servers = IntStream.rangeClosed(2, 20)
                .mapToObj(i -> "auth_ldap.servers." + i + " = 127.0.0." + i)
                .collect(Collectors.joining("\n"));
        assertThat(ldap(servers, "").servers().endpoints())
                .map(ServerSettings.Endpoint::host)
                .hasSize(16)
                .startsWith("localhost");
    }

    @Test
    void anEmptyBaseIsTheRoot() throws IOException {
        String terms = """
                {dn_lookup_attribute, "mail"}, {dn_lookup_base, ""}, {vhost_access_query, {in_group_nested, "cn=a"}}""";

        assertThat(ldap("", terms).logins().lookup().base()).isEmpty();
    }

    @Test
    void theRecheckIntervalHasADefaultAndLimits() {
        assertThat(recheckInterval("")).isEqualTo(Duration.ofMinutes(5));
        assertThat(recheckInterval("86400")).isEqualTo(Duration.ofDays(1));
        assertThatThrownBy(() -> recheckInterval("0")).hasMessageContaining("LEVERET_AUTH_RECHECK_SECONDS");
    }

    private static Duration recheckInterval(String seconds) {
        return AuthSettings.read(new EnvironmentSettings(Map.of("LEVERET_AUTH_RECHECK_SECONDS", seconds)))
                .recheckInterval();
    }
}

package io.leveret.model.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The meaning of the keys that RabbitMQ 4 adds. {@link SchemaKeysTest} checks that all of them are known. */
class RabbitMq4KeysTest {
    @TempDir
    private Path directory;

    private RabbitMqSettings read(String lines) throws IOException {
        Files.writeString(directory.resolve("rabbitmq.conf"), lines.replace(';', '\n'));
        return RabbitMqSettings.read(Map.of("LEVERET_CONFIG_DIR", directory.toString()), "mq-2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            max_connections = 5000                          | LEVERET_CONNECTION_MAX   | 5000
            max_connections = 5000;ranch_connection_max = 9 | LEVERET_CONNECTION_MAX   | 9
            max_channels_per_connection = 100               | LEVERET_CHANNEL_MAX      | 100
            auth_ldap.queries.tags = [{a, {constant, true}}] | LEVERET_LDAP_TAG_QUERIES | [{a, {constant, true}}]
            """)
    void aKeyWithAnEquivalentIsMapped(String lines, String variable, String value) throws IOException {
        assertThat(read(lines).environment()).containsEntry(variable, value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            amqp_client.ssl_options.verify = verify_peer | do not verify their servers unless you add verify=verify_peer
            amqp_client.ssl_options.cacertfile = /ca.pem | add cacertfile=PATH to each amqps URI
            amqp_client.ssl_options.crl_check = peer     | accept revoked certificates
            amqp_client.ssl_options.certfile = /own.pem  | only from their URIs
            [{amqp_client, [{ssl_options, [{verify, verify_peer}]}]}]. | do not verify their servers
            queue_types.classic.enabled = false          | clients can declare classic
            default_pass = encrypted:bWFycm93            | this text is the password
            """)
    void aLostProtectionGetsAWarningOfItsOwn(String line, String warning) throws IOException {
        assertThat(read(line).remarks()).singleElement().asString().contains("rabbitmq.conf:1", warning);
    }

    @Test
    void aQueryMayHaveSeveralLines() throws IOException {
        RabbitMqSettings settings = read("auth_ldap.queries.vhost_access = ''';{constant,;  true};''';frame_max = 1");

        assertThat(settings.environment()).containsEntry("LEVERET_LDAP_VHOST_ACCESS_QUERY", "{constant,\ntrue}");
        assertThat(settings.remarks().toString()).contains("rabbitmq.conf:5 frame_max");
        assertThat(read("auth_ldap.queries.tags = '''[]'''").environment())
                .containsEntry("LEVERET_LDAP_TAG_QUERIES", "[]");
        assertThatThrownBy(() -> read("auth_ldap.queries.tags = '''[]")).hasMessageContaining("closing ''' is missing");
    }

    @Test
    void aDefaultPolicyAppliesToOneKindOfQueue() throws IOException {
        String lines = "default_policies.operator.a.apply_to = quorum_queues;default_policies.operator.a.expires = 9";
        VhostDefaults defaults = VhostDefaults.parse(read(lines).environment().get(VhostDefaults.VARIABLE));

        assertThat(defaults.operatorPolicies(new VhostName("/")))
                .singleElement()
                .satisfies(policy -> {
                    assertThat(policy.applyTo()).isEqualTo(ApplyTo.QUORUM_QUEUES);
                    assertThat(policy.definition()).isEqualTo(Map.of("expires", 9L));
                });
    }

    @Test
    void podsMayBeNumberedFromOne() throws IOException {
        String lines = "cluster_formation.peer_discovery_backend = k8s;cluster_formation.k8s.ordinal_start = 1;";

        assertThat(read(lines).environment()).containsEntry("LEVERET_JOIN", "mq-1");
        assertThat(read(lines + "cluster_formation.target_cluster_size_hint = 3")
                        .environment())
                .containsEntry("LEVERET_INITIAL_MEMBERS", "rabbit@mq-1=mq-1,rabbit@mq-2=mq-2,rabbit@mq-3=mq-3");
    }
}

package io.leveret.model.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.ByteSize;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A file means what it means to RabbitMQ 3.13.7, or stops the start. */
class SettingsMeaningTest {
    private static final String CONF = "rabbitmq.conf";
    private static final String PASSWORD = "LEVERET_DEFAULT_PASS";
    private static final String DISK = "LEVERET_DISK_FREE_LIMIT";

    @TempDir
    private Path directory;

    private final Map<String, String> environment = new HashMap<>();

    private Map<String, String> read() {
        environment.put("LEVERET_CONFIG_DIR", directory.toString());
        return RabbitMqSettings.read(environment, "mq1.example.test").environment();
    }

    private void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"x$(V)y$( U ), xa$1yä", "'$(V)', a$1", "$(W), a$1", "$(default_user), anna", "$(V, $(V"})
    void aReferenceIsAVariableOrAnotherKey(String written, String meant) throws IOException {
        environment.putAll(Map.of("V", "a$1", "U", "ä", "W", "$(V)", "default_user", "bob"));
        write(CONF, "default_pass = " + written);
        write("conf.d/user.conf", "default_user = anna");

        assertThat(read()).containsEntry(PASSWORD, meant);
    }

    @ParameterizedTest
    @CsvSource({
        "default_pass = $(NO), rabbitmq.conf:1 default_pass: $(NO) is neither",
        "default_pass = $(EMPTY), no value",
        "default_pass = $(default_pass), circular",
        "include rabbitmq.conf, includes itself",
        "include [, neither a file name nor a pattern",
        "ssl_options.crl_check = peer, revoked certificates",
        "credential_validator.validation_backend = rabbit_credential_validator_min_password_length, weak ones",
        "default_policies.operator.a.max_lenght = 1, 'conf:1 default_policies.operator.a.max_lenght: unknown'",
        "default_policies.operator.a.classic_queues.ha_mode = exactly, 'conf:1 default_policies.operator.a: '",
        "default_policies.operator.a.expires = soon, not a duration",
        "default_users.a.vhost_pattern = (, not a regular expression",
        "default_queue_type = stream, is not classic or quorum",
        "cluster_formation.classic_config.nodes.1 = rabbit@mq1.example.test, RABBITMQ_USE_LONGNAME",
        "cluster_formation.peer_discovery_backend = k8s, StatefulSet",
        "'[{rabbit, [{default_pass, {encrypted, <<\"x\">>}}]}].', encrypted values cannot be read",
        "'[{rabbit, [{default_pass, {a, b}}]}].', unknown",
        "management.restrictions.operator_policy_changes.disabled = true, could still change"
    })
    void whatCannotBeHonouredStopsTheStart(String line, String reason) throws IOException {
        environment.put("EMPTY", "");
        write(CONF, line);

        assertThatThrownBy(this::read).hasMessageContaining(reason);
    }

    @Test
    void anIncludedFileStandsInThePlaceOfItsLine() throws IOException {
        write(CONF, "heartbeat = 1\ninclude more/*.conf\ninclude absent.conf\nchannel_max = 3");
        write("more/a.conf", "heartbeat = 2\nchannel_max = 2");

        assertThat(read()).containsEntry("LEVERET_HEARTBEAT", "2").containsEntry("LEVERET_CHANNEL_MAX", "3");
    }

    @Test
    void anAbsoluteLimitWinsUnlessALaterSourceReplacesIt() throws IOException {
        write(
                CONF,
                "disk_free_limit.absolute = 100MB\ndisk_free_limit.relative = 1.5\n"
                        + "vm_memory_high_watermark.absolute = 2Gi\nvm_memory_high_watermark.relative = 0.5");
        assertThat(read()).containsEntry(DISK, "100MB").containsEntry("LEVERET_VM_MEMORY_HIGH_WATERMARK", "2Gi");
        assertThat(ByteSize.parse("2Gi")).hasValue(2L << 30);

        write("advanced.config", "[{rabbit, [{vm_memory_high_watermark, 0.6}, {consumer_timeout, false}]}].");
        environment.put("RABBITMQ_DISK_FREE_LIMIT", "2.0");
        assertThat(read())
                .containsEntry(DISK, "2.0")
                .containsEntry("LEVERET_VM_MEMORY_HIGH_WATERMARK", "0.6")
                .containsEntry("LEVERET_CONSUMER_TIMEOUT_SECONDS", "0");

        environment.put("RABBITMQ_DISK_FREE_ABSOLUTE_LIMIT", "1GB");
        assertThat(read()).containsEntry(DISK, "1GB");
    }

    @Test
    void anApplicationsPasswordIsNotTheAdministrators() {
        environment.putAll(Map.of("RABBITMQ_DEFAULT_PASS", "admin", "RABBITMQ_PASSWORD", "app"));

        assertThat(read()).containsEntry(PASSWORD, "admin");
    }

    @Test
    void tlsBetweenNodesIsNotDroppedSilently() {
        environment.put("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "-proto_dist inet_tls");
        assertThatThrownBy(this::read).hasMessageContaining("LEVERET_TLS_CLUSTER=true");

        environment.put("LEVERET_TLS_CLUSTER", "true");
        assertThat(read()).containsEntry("LEVERET_TLS_CLUSTER", "true");
    }

    @Test
    void theDemandForCertificatesReachesTheAdmin() throws IOException {
        write(
                CONF,
                "management.ssl.cacertfile = /ca\nmanagement.ssl.verify = verify_peer\nmanagement.ssl.fail_if_no_peer_cert = true");

        assertThat(read())
                .containsEntry("LEVERET_ADMIN_TLS_CA", "/ca")
                .containsEntry("LEVERET_ADMIN_TLS_VERIFY_PEER", "true")
                .containsEntry("LEVERET_ADMIN_TLS_FAIL_IF_NO_PEER_CERT", "true");
    }

    @Test
    void aFileIsReadInItsEncodingOrRefused() throws IOException {
        Files.writeString(directory.resolve(CONF), "\uFEFFheartbeat = 7\rdefault_pass = Büro\r\n", UTF_16LE);
        assertThat(read()).containsEntry(PASSWORD, "Büro").containsEntry("LEVERET_HEARTBEAT", "7");

        Files.writeString(directory.resolve(CONF), "# Büro\ndefault_pass = Büro\n", ISO_8859_1);
        assertThatThrownBy(this::read).hasMessageContaining("rabbitmq.conf:2 this line is not UTF-8");
    }

    @Test
    void theEnvFileHasDefaultsAndTheLongHostName() throws IOException {
        Files.writeString(
                directory.resolve("rabbitmq-env.conf"),
                "# Büro\nNODENAME=rabbit@$(hostname -f)\nNODE_PORT=${SHOP_PORT:-5673}\n",
                ISO_8859_1);

        assertThat(read())
                .containsEntry("LEVERET_NODE_NAME", "rabbit@mq1.example.test")
                .containsEntry("LEVERET_AMQP_PORT", "5673");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "disk_free_limit.absolute = 2G | LEVERET_DISK_FREE_LIMIT | 2GB",
                "max_message_size = 268435456 | LEVERET_MAX_MESSAGE_SIZE | 134217728",
                "ranch_connection_max = 9;connection_max = 10 | LEVERET_CONNECTION_MAX | 9",
                "connection_max = 10;ranch_connection_max = infinity | LEVERET_CONNECTION_MAX | 10",
                "cluster_formation.target_cluster_size_hint = 5 | LEVERET_TARGET_CLUSTER_SIZE | 5",
                "[{rabbit, [{default_user_tags, []}]}]. | LEVERET_DEFAULT_USER_TAGS | none",
                "cluster_formation.node_cleanup.interval = 10 | LEVERET_NODE_CLEANUP_INTERVAL_SECONDS | 10",
                "cluster_formation.node_cleanup.only_log_warning = false | LEVERET_NODE_CLEANUP_ONLY_LOG_WARNING | false",
                "[{rabbit, [{cluster_formation, [{node_cleanup, [{cleanup_only_log_warning, false}]}]}]}]. | LEVERET_NODE_CLEANUP_ONLY_LOG_WARNING | false",
                "prometheus.tcp.listener = none | LEVERET_METRICS_PORT | none",
                "[{rabbit, [{default_consumer_prefetch, {false, 250}}]}]. | LEVERET_DEFAULT_CONSUMER_PREFETCH | 250",
                "[{rabbit, [{default_consumer_prefetch, {true, 9}}]}]. | LEVERET_DEFAULT_CHANNEL_PREFETCH | 9",
                "cluster_formation.classic_config.nodes.1 = a@h1;cluster_formation.classic_config.nodes.2 = a@h2 | LEVERET_JOIN | h1,h2"
            })
    void aKeyReachesItsVariable(String lines, String variable, String value) throws IOException {
        write(CONF, lines.replace(';', '\n'));

        assertThat(read()).containsEntry(variable, value);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cluster_formation.node_cleanup.interval = 0 | not a positive number",
                "cluster_formation.node_cleanup.only_log_warning = no | not true or false",
                "cluster_formation.peer_discovery_backend = k8s;cluster_formation.node_cleanup.only_log_warning = false | forget_cluster_node",
                "cluster_formation.discovery_retry_limit = 3 | retries until it finds its peers",
                "cluster_formation.k8s.seed_node = rabbit@other-0 | LEVERET_JOIN",
                "quorum_queue.initial_cluster_size = 5 | x-quorum-initial-group-size",
                "[{rabbit, [{quorum_cluster_size, 5}]}]. | x-quorum-initial-group-size",
                "quorum_queue.continuous_membership_reconciliation.target_group_size = 5 | rabbitmq-queues grow",
                "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true | is refused",
                "raft.data_dir = /mnt/fast | LEVERET_DATA",
                "shovel.topology.predeclared = true | dest-predeclared",
                "deprecated_features.permit.transient_nonexcl_queues = false | can still use it"
            })
    void anIgnoredKeyOnWhichAvailabilityDependsSaysWhatAppliesInstead(String lines, String remark) throws IOException {
        write(CONF, lines.replace(';', '\n'));
        environment.put("RABBITMQ_NODENAME", "rabbit@mq-0");

        assertThat(read().keySet()).noneMatch(variable -> variable.contains("NODE_CLEANUP"));
        assertThat(RabbitMqSettings.read(environment, "mq1").remarks().toString())
                .contains(remark);
    }

    @Test
    void tuningAndLimitsThatCannotApplyAreNamedWithTheirLines() throws IOException {
        write(CONF, "max_message_size = 268435456");
        write("advanced.config", """
                [{rabbit, [{credit_flow_default_credit, {400, 200}}, {hearbeat, 5}]},
                 {lager, [{error_logger_hwm, 1000}]}, {ssl, [{versions, ['tlsv1.2']}]}].""");
        read();

        assertThat(RabbitMqSettings.read(environment, "mq1").remarks().toString())
                .contains(
                        "rabbitmq.conf:1 max_message_size: messages may have 134217728 bytes at most",
                        "did you mean heartbeat?",
                        "advanced.config:1 credit_flow_default_credit",
                        "advanced.config:2 lager.error_logger_hwm");
    }

    /** RabbitMQ 3.13.7 starts with each of these. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rabbitmq_auth_backend_http   | {exchange_path, "http://auth/x"}   | auth_http.exchange_path
            rabbitmq_auth_backend_ldap   | {tag_querys, [{a, {constant, true}}]} | did you mean auth_ldap.tag_queries?
            rabbitmq_auth_backend_ldap   | {ssl_options, [{crl_check, peer}]} | neither use_ssl nor use_starttls
            rabbitmq_auth_backend_cache  | {cache_module_args, [10000]}       | there is one kind of cache
            rabbitmq_auth_backend_oauth2 | {use_global_locks, true}           | auth_oauth2.use_global_locks
            rabbitmq_auth_backend_oauth2 | {key_config, [{strict, false}]}    | strict
            rabbitmq_management          | {enable_uaa, true}                 | management.enable_uaa
            rabbit                       | {trace_vhosts, []}                 | trace_vhosts
            rabbit                       | {log_levels, []}                   | log
            rabbit | {cluster_partition_handling, {pause_if_all_down, [a@b], ignore}} | a minority always pauses
            """)
    void aTermWithoutEffectIsOnlyLogged(String application, String term, String remark) throws IOException {
        write(
                CONF,
                "auth_backends.1 = http\nauth_backends.2 = ldap\nauth_backends.3 = cache\nauth_backends.4 = oauth2");
        write("advanced.config", "[{" + application + ", [" + term + "]}].");
        read();

        assertThat(RabbitMqSettings.read(environment, "mq1").remarks().toString())
                .contains("advanced.config:1", remark);
    }

    @Test
    void ldapOverTlsStillRefusesWhatItCannotCheck() throws IOException {
        write(CONF, "auth_backends.1 = ldap\nauth_ldap.use_starttls = true\nauth_ldap.ssl_options.crl_check = peer");

        assertThatThrownBy(this::read).hasMessageContaining("revoked certificates");
    }

    @Test
    void withoutTheirNumberPodsJoinThoseBeforeThem() throws IOException {
        write(CONF, "cluster_formation.peer_discovery_backend = rabbit_peer_discovery_k8s");
        environment.put("RABBITMQ_NODENAME", "hare@mq-1-0.all-3.shop");
        assertThat(read())
                .doesNotContainKey("LEVERET_JOIN")
                .containsEntry("LEVERET_INITIAL_MEMBERS", "hare@mq-1-0.all-3.shop=mq-1-0.all-3.shop");

        environment.put("RABBITMQ_NODENAME", "hare@mq-1-2.all-3.shop");
        assertThat(read()).containsEntry("LEVERET_JOIN", "mq-1-0.all-3.shop,mq-1-1.all-3.shop");
    }

    /** The expected values are those that RabbitMQ 3.13.7 has stored. */
    @Test
    void newVhostsGetTheDefaultsWhosePatternsMatch() throws IOException {
        write(CONF, """
                default_policies.operator.two.classic_queues.ha_mode = exactly
                default_policies.operator.two.classic_queues.ha_params = 2
                default_policies.operator.two.expires = 1h30m
                default_policies.operator.two.max_length_bytes = 1MB
                default_limits.vhosts.b.max_queues = 100
                default_limits.vhosts.a.pattern = hop
                default_limits.vhosts.a.max_connections = 7
                default_users.app.vhost_pattern = ^shop
                default_users.app.password = ' tea=#1'
                default_users.app.tags = monitoring,policymaker
                default_users.app.read = ^a
                """);
        VhostDefaults defaults = VhostDefaults.parse(read().get(VhostDefaults.VARIABLE));
        VhostName shop = new VhostName("shop");
        VhostName other = new VhostName("/");

        assertThat(defaults.operatorPolicies(other).get(0).definition())
                .isEqualTo(Map.of(
                        "ha-mode", "exactly", "ha-params", 2L, "expires", 5_400_000L, "max-length-bytes", 1_048_576L));
        assertThat(defaults.limits(shop)).isEqualTo(Map.of("max-connections", 7L));
        assertThat(defaults.limits(other)).isEqualTo(Map.of("max-queues", 100L));
        assertThat(defaults.users(other)).isEmpty();
        assertThat(defaults.users(shop))
                .containsExactly(new VhostDefaults.User(
                        " tea=#1",
                        List.of("monitoring", "policymaker"),
                        new PermissionDefinition(new UserName("app"), shop, ".*", ".*", "^a")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "TRUE", "yes", "1"})
    void longNamesAreSwitchedOnByEachWordForYes(String word) throws IOException {
        write("rabbitmq-env.conf", "USE_LONGNAME=" + word);

        assertThat(read()).containsEntry("LEVERET_NODE_NAME", "rabbit@mq1.example.test");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"tea\"", "‘tea’", "\u00a0tea", "tea\u00a0"})
    void whatWasPastedAroundAValueStaysAndIsPointedOut(String value) throws IOException {
        write(CONF, "default_pass = " + value);

        assertThat(read()).containsEntry(PASSWORD, value);
        assertThat(RabbitMqSettings.read(environment, "mq1").remarks())
                .singleElement()
                .asString()
                .contains("rabbitmq.conf:1 default_pass", "part of it");
    }
}

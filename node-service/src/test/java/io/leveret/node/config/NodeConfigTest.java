package io.leveret.node.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.amqp.server.AmqpServerConfig;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.clients.ServerLimits;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.control.definitions.StartupDefinitions;
import io.leveret.node.runtime.DiskSpaceMonitor;
import io.leveret.node.runtime.MemoryMonitor;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.runtime.WorkerPool;
import io.leveret.node.sharedstorage.StandbySettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeConfigTest {
    private static final String SECRET = "0123456789abcdef";

    @TempDir
    private Path files;

    private StartupDefinitions loaded(String json) {
        try {
            return StartupDefinitions.read(Files.writeString(files.resolve("definitions.json"), json));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aZoneIsOptionalAndHasNoSeparator() {
        assertThat(NodeConfig.fromEnvironment(Map.of("LEVERET_SECRET", SECRET, "LEVERET_ZONE", ""))
                        .zone())
                .isNull();
        assertThat(NodeConfig.fromEnvironment(Map.of("LEVERET_SECRET", SECRET, "LEVERET_ZONE", "eu-west-1a"))
                        .zone())
                .isEqualTo("eu-west-1a");
        assertThatThrownBy(() -> NodeConfig.fromEnvironment(Map.of("LEVERET_SECRET", SECRET, "LEVERET_ZONE", "a,b")))
                .hasMessageContaining("LEVERET_ZONE");
    }

    @Test
    void theConsumerTimeoutReachesTheAmqpServer() throws IOException {
        NodeConfig config =
                NodeConfig.fromEnvironment(Map.of("LEVERET_SECRET", SECRET, "LEVERET_CONSUMER_TIMEOUT_SECONDS", "20"));
        NodeIdentity identity = NodeIdentity.incrementBoot(files, new SecureRandomness(), new SystemClock());
        try (WorkerPool handshakes = new WorkerPool("tls", 1, 1)) {
            AmqpServerConfig amqp =
                    ComponentSettings.of(config, files, "1", null).amqp(identity, handshakes);
            assertThat(amqp.settleTimeoutMillis()).isEqualTo(20_000);
        }
    }

    @Test
    void membersAreGivenWithOrWithoutPorts() {
        NodeConfig config = NodeConfig.fromEnvironment(Map.of(
                "LEVERET_SECRET", SECRET,
                "LEVERET_NODE_NAME", "b@h2",
                "LEVERET_INITIAL_MEMBERS", "a@h1=h1, b@h2=h2:1:2:3:4"));

        assertThat(config.members().get(0).linkPort()).isEqualTo(25_672);
        assertThat(config.self().host()).isEqualTo("h2");
        assertThat(config.self().linkPort()).isEqualTo(1);
        assertThat(config.self().hazelcastPort()).isEqualTo(2);
        assertThat(config.self().raftPort()).isEqualTo(3);
        assertThat(config.self().controlPort()).isEqualTo(4);
    }

    @Test
    void aMemberMayHaveAnIpv6AddressInBrackets() {
        NodeConfig config = NodeConfig.fromEnvironment(Map.of(
                "LEVERET_SECRET", SECRET,
                "LEVERET_NODE_NAME", "a@h1",
                "LEVERET_INITIAL_MEMBERS", "a@h1=[fd00::1], b@h2=[fd00::2]:1:2:3:4"));

        assertThat(config.self().host()).isEqualTo("[fd00::1]");
        assertThat(config.self().linkPort()).isEqualTo(25_672);
        assertThat(config.members().get(1).host()).isEqualTo("[fd00::2]");
        assertThat(config.members().get(1).controlPort()).isEqualTo(4);
    }

    @Test
    void theListenAddressMayBeAHostName() {
        NodeConfig config = NodeConfig.fromEnvironment(Map.of(
                "LEVERET_SECRET", SECRET, "LEVERET_BIND", "localhost", "LEVERET_CLUSTER_INTERFACE", "localhost"));

        assertThat(config.amqp().listeners()).containsExactly(new InetSocketAddress("127.0.0.1", 5672));
        assertThat(config.clusterInterface()).isEqualTo("127.0.0.1");
    }

    @Test
    void clientsMayConnectToSeveralPortsOrToNone() {
        Map<String, String> environment = new HashMap<>(Map.of("LEVERET_SECRET", SECRET));
        environment.put("LEVERET_AMQP_PORT", "5672,127.0.0.1:5682");
        assertThat(NodeConfig.fromEnvironment(environment).amqp().listeners())
                .containsExactly(new InetSocketAddress("0.0.0.0", 5672), new InetSocketAddress("127.0.0.1", 5682));

        environment.put("LEVERET_AMQP_PORT", "none");
        assertThat(NodeConfig.fromEnvironment(environment).amqp().listeners()).isEmpty();
    }

    @Test
    void aNewClusterBeginsWithTheUserOfItsSettings() {
        NodeConfig config = NodeConfig.fromEnvironment(Map.of(
                "LEVERET_SECRET", SECRET,
                "LEVERET_DEFAULT_USER", "shop",
                "LEVERET_DEFAULT_PASS", " tea ",
                "LEVERET_DEFAULT_VHOST", "shop",
                "LEVERET_FURTHER_VHOSTS", "reports audit",
                "LEVERET_DEFAULT_PERMISSION_WRITE", "^orders"));

        List<DefinitionChange> changes =
                config.bootstrap().formCommand(null, new SecureRandomness()).changes();

        assertThat(changes)
                .filteredOn(DefinitionChange.PutVhost.class::isInstance)
                .extracting(each ->
                        ((DefinitionChange.PutVhost) each).vhost().name().value())
                .containsExactly("shop", "reports", "audit");
        UserDefinition user = changes.stream()
                .filter(DefinitionChange.PutUser.class::isInstance)
                .map(each -> ((DefinitionChange.PutUser) each).user())
                .findFirst()
                .orElseThrow();
        assertThat(user.name().value()).isEqualTo("shop");
        assertThat(PasswordHash.matches(user.passwordHash(), user.hashingAlgorithm(), " tea ".getBytes(UTF_8)))
                .isTrue();
        assertThat(changes)
                .contains(new DefinitionChange.PutPermission(
                        new PermissionDefinition(new UserName("shop"), new VhostName("audit"), ".*", "^orders", ".*")));
    }

    @Test
    void definitionsWithUsersTakeThePlaceOfTheDefaultUser() {
        BootstrapSettings first =
                NodeConfig.fromEnvironment(Map.of("LEVERET_SECRET", SECRET)).bootstrap();

        assertThat(first.formCommand(loaded("{'users': [{}]}"), new SecureRandomness())
                        .changes())
                .hasAtLeastOneElementOfType(DefinitionChange.PutVhost.class)
                .doesNotHaveAnyElementsOfTypes(DefinitionChange.PutUser.class, DefinitionChange.PutPermission.class);
        assertThat(first.formCommand(loaded("{'users': [{}], 'vhosts': [{'name': 'other'}]}"), new SecureRandomness())
                        .changes())
                .doesNotHaveAnyElementsOfTypes(DefinitionChange.PutVhost.class);
    }

    @Test
    void theSecretIsReadFromItsFileAndNotShown(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("secret"), SECRET + "\n");
        NodeConfig config = NodeConfig.fromEnvironment(Map.of("LEVERET_SECRET_FILE", file.toString()));

        assertThat(config.secret()).isEqualTo(SECRET);
        assertThat(config.toString()).doesNotContain(SECRET);
    }

    @Test
    void pauseFollowsTheTickTimeUnlessItIsSet() {
        Map<String, String> environment = new HashMap<>(Map.of("LEVERET_SECRET", SECRET, "LEVERET_NET_TICKTIME", "30"));
        assertThat(NodeConfig.fromEnvironment(environment).pauseAfter()).isEqualTo(Duration.ofSeconds(30));

        environment.put("LEVERET_PAUSE_AFTER_SECONDS", "7");
        assertThat(NodeConfig.fromEnvironment(environment).pauseAfter()).isEqualTo(Duration.ofSeconds(7));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "LEVERET_AMQP_PORT | 70000 | invalid port \"70000\" (expected 1 to 65535)",
                "LEVERET_AMQP_PORT | http | invalid port \"http\" (expected 1 to 65535)",
                "LEVERET_AUTH_MECHANISMS | PLAIN,LDAP | invalid mechanism",
                "LEVERET_QUEUE_MASTER_LOCATOR | biggest | invalid locator",
                "LEVERET_HEARTBEAT | 70000 | invalid number of seconds",
                "LEVERET_DEFAULT_USER | shop | needs a password",
                "LEVERET_DEFAULT_PERMISSION_READ | ( | is not a regular expression",
                "LEVERET_DEFAULT_PERMISSION_READ | (a{1000}){1000} | is too large",
                "LEVERET_NET_TICKTIME | 0 | invalid number of seconds",
                "LEVERET_GUEST_REMOTE | yes | expected true or false",
                "LEVERET_INITIAL_MEMBERS | rabbit2@localhost=h | does not include this node",
                "LEVERET_INITIAL_MEMBERS | rabbit1@localhost=h,rabbit1@localhost=i | twice",
                "LEVERET_INITIAL_MEMBERS | rabbit1@localhost=h:1 | is not name=host",
                "LEVERET_CONNECTION_MAX | many | invalid number",
                "LEVERET_CHANNEL_MAX | 70000 | expected 0 to 65535",
                "LEVERET_CHANNEL_MAX | infinity | expected 0 to 65535",
                "LEVERET_MAX_MESSAGE_SIZE | 1GB | invalid number",
                "LEVERET_VM_MEMORY_HIGH_WATERMARK | 1.5 | expected a size",
                "LEVERET_DISK_FREE_LIMIT | bogus | expected a size",
                "LEVERET_CLUSTER_INTERFACE | 192.0.2.200 | is not an address of this machine",
                "LEVERET_CLUSTER_INTERFACE | 0.0.0.0 | is a wildcard address",
                "LEVERET_BIND | 192.0.2.200 | is not an address of this machine",
                "LEVERET_SECRET | short | at least 16 characters",
                "LEVERET_SECRET_FILE | /nowhere/secret | cannot read /nowhere/secret: no such file or directory"
            })
    void aWrongSettingIsNamedWithWhatIsRight(String name, String value, String part) {
        Map<String, String> environment = new HashMap<>(Map.of("LEVERET_SECRET", SECRET));
        environment.put(name, value);

        assertThatThrownBy(() -> NodeConfig.fromEnvironment(environment))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(part)
                .satisfies(e -> assertThat(e.getMessage()).containsAnyOf(name, "secret"));
    }

    @Test
    void aSmallHeapLowersTheLargestBody() {
        assertThat(NodeLimits.of(Map.of(), 160 << 20).server().maxMessageBytes())
                .isEqualTo(10 << 20);
        Map<String, String> given = Map.of("LEVERET_MAX_MESSAGE_SIZE", "64MiB");
        assertThat(NodeLimits.of(given, 160 << 20).server().maxMessageBytes()).isEqualTo(64 << 20);
    }

    @Test
    void limitsMayHaveUnits() {
        Map<String, String> environment = new HashMap<>(Map.of("LEVERET_SECRET", SECRET));
        assertThat(NodeLimits.of(environment, 2L << 30).server())
                .isEqualTo(new ServerLimits(-1, -1, 128 << 20, 1L << 30));
        environment.put("LEVERET_CONNECTION_MAX", "100");
        environment.put("LEVERET_CHANNEL_MAX_PER_NODE", "infinity");
        environment.put("LEVERET_CHANNEL_MAX", "0");
        environment.put("LEVERET_MAX_MESSAGE_SIZE", "16MiB");
        environment.put("LEVERET_VM_MEMORY_HIGH_WATERMARK", "0.5");
        environment.put("LEVERET_DISK_FREE_LIMIT", "2GB");
        NodeLimits limits = NodeConfig.fromEnvironment(environment).limits();
        assertThat(limits.server())
                .isEqualTo(
                        new ServerLimits(100, -1, 16 << 20, Runtime.getRuntime().maxMemory() / 2));
        assertThat(limits.channelMax()).isEqualTo(65_535);
        try (MemoryMonitor memory = new MemoryMonitor();
                DiskSpaceMonitor disk = new DiskSpaceMonitor(() -> 0, 0)) {
            limits.applyTo(memory, disk);
            assertThat(memory.limitBytes()).isEqualTo(memory.physicalBytes() / 2);
            assertThat(disk.limitBytes()).isEqualTo(2_000_000_000);
        }
    }

    @Test
    void aStandbyHasALeaseAndNoCluster() {
        Map<String, String> settings = new HashMap<>(Map.of("LEVERET_SECRET", SECRET));
        assertThat(NodeConfig.fromEnvironment(settings).standby()).isNull();

        settings.put("LEVERET_STANDBY", "true");
        assertThat(NodeConfig.fromEnvironment(settings).standby())
                .isEqualTo(new StandbySettings(Duration.ofSeconds(5), Duration.ofSeconds(2), "127.0.0.1:15681"));

        settings.put("LEVERET_NODE_NAME", "a");
        settings.put("LEVERET_INITIAL_MEMBERS", "a=h1,b=h2");
        assertThatThrownBy(() -> NodeConfig.fromEnvironment(settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("LEVERET_STANDBY");
    }

    @Test
    void tlsHasTheNamedVersionsAndEachPortOnce() {
        TlsSettings tls = TlsSettings.read(new EnvironmentSettings(Map.of(
                "LEVERET_TLS_KEYSTORE",
                "/k",
                "LEVERET_TLS_VERSIONS",
                "tlsv1.3",
                "LEVERET_TLS_PORT",
                "127.0.0.1:5671,0.0.0.0:5671")));
        assertThat(tls.versions()).containsExactly("TLSv1.3");
        assertThat(tls.listeners()).containsExactly(new InetSocketAddress("0.0.0.0", 5671));
    }

    @Test
    void eachMetricsPortHasItsOwnAddress() {
        Map<String, String> environment = new HashMap<>(Map.of(
                "LEVERET_METRICS_PORT", "15692",
                "LEVERET_METRICS_BIND", "127.0.0.1",
                "LEVERET_METRICS_TLS_PORT", "15691",
                "LEVERET_METRICS_TLS_CERTIFICATE", "c",
                "LEVERET_METRICS_TLS_KEY", "k"));
        assertThat(MetricsSettings.read(new EnvironmentSettings(environment)))
                .extracting(each -> each.address().getHostString())
                .containsExactly("127.0.0.1", "127.0.0.1");

        environment.put("LEVERET_METRICS_TLS_BIND", "0.0.0.0");
        assertThat(MetricsSettings.read(new EnvironmentSettings(environment)))
                .extracting(each -> each.address().getHostString())
                .containsExactly("127.0.0.1", "0.0.0.0");
    }

    @Test
    void trustedProxiesAreAddressesAndNeedTheProxyProtocol() {
        Map<String, String> environment = new HashMap<>(Map.of("LEVERET_TRUSTED_PROXIES", "10.0.0.0/8, haproxy"));
        EnvironmentSettings settings = new EnvironmentSettings(environment);
        assertThatThrownBy(() -> AmqpSettings.read(settings)).hasMessageContaining("without LEVERET_PROXY_PROTOCOL");

        environment.put("LEVERET_PROXY_PROTOCOL", "true");
        assertThatThrownBy(() -> AmqpSettings.read(settings)).hasMessageContaining("'haproxy' is neither");

        environment.put("LEVERET_TRUSTED_PROXIES", "10.0.0.0/8");
        assertThat(AmqpSettings.read(settings).proxies().contains(InetAddress.getLoopbackAddress()))
                .isFalse();
    }
}

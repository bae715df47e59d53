package io.leveret.node.config;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.Values;
import io.leveret.node.bridge.shovel.ShovelDefinition;
import io.leveret.node.broker.auth.ChainSettings;
import io.leveret.node.metrics.prometheus.MetricsEndpoint;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.SettingsRedactor;
import io.leveret.node.sharedstorage.StandbySettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A node's settings, read from environment variables. The names are the same in {@code bin/leveret}, in compose files
 * and in containers. {@code docs/reference/configuration.md} describes each.
 *
 * @param members the nodes that a new node tries to discover, including itself
 * @param zone the failure domain of this node, or null
 * @param isSafeMode whether the node only holds the metadata, so that an operator can remove a definition
 * @param isSecretChanged whether the data may have been written under a different cluster secret
 * @param mqtt null if MQTT and Web MQTT are disabled
 * @param clusterAddress the private address that peer links, Hazelcast, Raft and the control API listen on
 * @param consumerTimeout how long a delivery may stay unsettled before its channel is closed; zero disables this
 * @param netTickTime how long a node may be unresponsive before it is considered down
 * @param shovels the static shovels
 * @param tls null if TLS is not configured
 * @param standby null if no standby process shares this node's data
 * @param redactedVariables the environment variables these settings were read from, without secrets
 */
public record NodeConfig(
        NodeName nodeName,
        NodeRole role,
        @Nullable String zone,
        boolean isSafeMode,
        Path dataDirectory,
        String secret,
        boolean isSecretChanged,
        List<MemberAddress> members,
        DiscoverySettings discovery,
        AmqpSettings amqp,
        StompSettings stomp,
        @Nullable MqttSettings mqtt,
        List<MetricsEndpoint> metrics,
        ListenAddress clusterAddress,
        Duration netTickTime,
        Duration mirrorDeadline,
        EarlyFailover failover,
        Duration autoDeleteGrace,
        Duration willGrace,
        Duration publishDeadline,
        Duration diskDeadline,
        Duration pauseAfter,
        Duration electionTimeout,
        Duration consumerTimeout,
        NodeLimits limits,
        ChainSettings auth,
        List<ShovelDefinition> shovels,
        BootstrapSettings bootstrap,
        @Nullable TlsSettings tls,
        @Nullable StandbySettings standby,
        Map<String, String> redactedVariables) {

    /** Upper limit for the consumer timeout, about 31 years. */
    private static final int MAX_CONSUMER_TIMEOUT_SECONDS = 1_000_000_000;

    private static final int MAX_STANDBY_SECONDS = 3_600;

    /** Returns this node's entry in the member list. */
    public MemberAddress self() {
        return members.stream()
                .filter(address -> address.name().equals(nodeName))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("checked when the settings were read"));
    }

    /** Reads the settings, or throws {@link ConfigException}. May block for seconds to resolve the host name. */
    public static NodeConfig fromEnvironment(Map<String, String> environment) {
        EnvironmentSettings env = new EnvironmentSettings(environment);
        NodeName name = new NodeName(env.string("LEVERET_NODE_NAME", "rabbit1@localhost"));
        List<MemberAddress> members = members(env.string("LEVERET_INITIAL_MEMBERS", name + "=127.0.0.1"), name);
        DiscoverySettings discovery = DiscoverySettings.read(env);
        boolean isSingle = members.size() == 1 && !discovery.impliesOtherNodes();
        Duration netTickTime = env.seconds("LEVERET_NET_TICKTIME", 10);
        Duration electionTimeout = env.seconds("LEVERET_ELECTION_TIMEOUT_SECONDS", 1);
        if (!isSingle) {
            TlsSettings.checkHosts(env, members);
        }
        return new NodeConfig(
                name,
                role(env),
                zone(env),
                env.flag("LEVERET_SAFE_MODE"),
                Path.of(env.string("LEVERET_DATA", ".leveret/" + name.value())),
                env.secret(),
                env.flag("LEVERET_SECRET_CHANGED"),
                members,
                discovery,
                AmqpSettings.read(env),
                StompSettings.read(env),
                MqttSettings.read(env),
                MetricsSettings.read(env),
                clusterAddress(env, isSingle),
                netTickTime,
                env.seconds("LEVERET_MIRROR_DEADLINE_SECONDS", 5),
                EarlyFailover.read(env, electionTimeout),
                env.seconds("LEVERET_AUTO_DELETE_GRACE_SECONDS", 60),
                env.seconds("LEVERET_MQTT_WILL_GRACE_SECONDS", 10),
                env.seconds("LEVERET_PUBLISH_DEADLINE_SECONDS", 20),
                env.seconds("LEVERET_DISK_DEADLINE_SECONDS", 10),
                env.seconds("LEVERET_PAUSE_AFTER_SECONDS", (int) netTickTime.toSeconds()),
                electionTimeout,
                env.seconds("LEVERET_CONSUMER_TIMEOUT_SECONDS", 1_800, 0, MAX_CONSUMER_TIMEOUT_SECONDS),
                NodeLimits.of(environment, HeapBudget.heapBytes()),
                AuthSettings.read(env),
                env.shovels(),
                BootstrapSettings.read(env, name.value()),
                TlsSettings.read(env),
                standby(env, members.get(0), isSingle),
                SettingsRedactor.redactVariables(environment));
    }

    /** Returns the current IP address of the inter-node ports. */
    public String clusterInterface() {
        return clusterAddress.ip();
    }

    public boolean isTlsRequired() {
        return tls != null && tls.isRequired();
    }

    public boolean isWitness() {
        return role == NodeRole.WITNESS;
    }

    /** Whether this node wants MQTT sessions to be mirrored by default, or null if it serves no MQTT clients. */
    public @Nullable Boolean mirrorsMqttSessions() {
        return (mqtt == null || isWitness()) ? null : mqtt.mirrorsSessions();
    }

    private static NodeRole role(EnvironmentSettings env) {
        String role = env.string("LEVERET_ROLE", "broker");
        if (!role.equals("broker") && !role.equals("witness")) {
            throw new ConfigException("LEVERET_ROLE: " + Values.invalid("role", role, "broker or witness"));
        }
        if (role.equals("witness") && env.flag("LEVERET_STANDBY")) {
            throw new ConfigException("LEVERET_STANDBY: a witness has no queues that a standby could take over");
        }
        return role.equals("witness") ? NodeRole.WITNESS : NodeRole.BROKER;
    }

    /** Reads the zone. Accepts any valid Kubernetes label value. */
    private static @Nullable String zone(EnvironmentSettings env) {
        String zone = env.string("LEVERET_ZONE", "");
        if (!zone.matches("[A-Za-z0-9._-]{0,63}")) {
            throw new ConfigException("LEVERET_ZONE: "
                    + Values.invalid("zone", zone, "up to 63 letters, digits, dots, hyphens and underscores"));
        }
        return zone.isEmpty() ? null : zone;
    }

    private static @Nullable StandbySettings standby(EnvironmentSettings env, MemberAddress self, boolean isSingle) {
        Duration lease = env.seconds("LEVERET_STANDBY_LEASE_SECONDS", 5, 2, MAX_STANDBY_SECONDS);
        Duration margin = env.seconds("LEVERET_STANDBY_MARGIN_SECONDS", 2, 1, MAX_STANDBY_SECONDS);
        if (!env.flag("LEVERET_STANDBY")) {
            return null;
        }
        if (!isSingle) {
            throw new ConfigException(
                    "LEVERET_STANDBY: only a single node can have a standby. In a cluster, mirror the queues instead");
        }
        return new StandbySettings(lease, margin, self.control());
    }

    /** Resolves the address for cluster traffic. Only a single-node cluster accepts a name with several addresses. */
    private static ListenAddress clusterAddress(EnvironmentSettings env, boolean isSingle) {
        String name = "LEVERET_CLUSTER_INTERFACE";
        String address = isSingle ? env.firstLocalAddress(name, "127.0.0.1") : env.localAddress(name, "127.0.0.1");
        if (address.equals("0.0.0.0") || address.equals("0:0:0:0:0:0:0:0")) {
            throw new ConfigException("LEVERET_CLUSTER_INTERFACE: " + address
                    + " is a wildcard address; set a private address that only the nodes and the admin can reach");
        }
        return new ListenAddress(env.string(name, address), address);
    }

    private static List<MemberAddress> members(String list, NodeName self) {
        List<MemberAddress> members;
        try {
            members = MemberAddress.parseAll(list);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("LEVERET_INITIAL_MEMBERS: " + e.getMessage());
        }
        Set<NodeName> names = new HashSet<>();
        for (MemberAddress member : members) {
            if (!names.add(member.name())) {
                throw new ConfigException("LEVERET_INITIAL_MEMBERS names " + member.name() + " twice");
            }
        }
        if (!names.contains(self)) {
            throw new ConfigException("LEVERET_INITIAL_MEMBERS does not include this node, " + self);
        }
        return members;
    }

    @Override
    public String toString() {
        return "NodeConfig[" + nodeName + ", data=" + dataDirectory + ", members=" + members + "]";
    }
}

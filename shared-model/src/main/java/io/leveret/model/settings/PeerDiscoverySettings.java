package io.leveret.model.settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the members of a cluster as {@code cluster_formation.*} says: from a list, the DNS, or the names of pods. */
final class PeerDiscoverySettings {
    static final String DNS = "LEVERET_DISCOVERY_DNS";
    static final String JOIN = "LEVERET_JOIN";

    private static final String PREFIX = "cluster_formation.";
    private static final String BACKEND = PREFIX + "peer_discovery_backend";
    private static final String SIZE = PREFIX + "target_cluster_size_hint";
    private static final String HOSTNAME = PREFIX + "dns.hostname";
    private static final String NODES = PREFIX + "classic_config.nodes.";
    private static final Pattern POD = Pattern.compile("([^@]+@[^.]+-)([0-9]{1,2})((?:\\..*)?)");
    private static final int NODES_MAX = 99;

    private final String host;
    private final boolean isLongName;
    private final SettingsReport remarks;
    private final Map<String, Setting> settings = new HashMap<>();
    private final List<String> nodes = new ArrayList<>();

    /** @param host name of this machine, with or without its domain */
    PeerDiscoverySettings(String host, boolean isLongName, SettingsReport remarks) {
        this.host = isLongName ? host : host.replaceFirst("\\..*", "");
        this.isLongName = isLongName;
        this.remarks = remarks;
    }

    void set(Setting setting) {
        if (setting.key().startsWith(NODES)) {
            nodes.add(setting.value());
        } else {
            settings.put(setting.key(), setting);
        }
    }

    /** The name of this node. @param given with or without a host; null: the usual name */
    String nodeName(@Nullable String given) {
        String name = given == null ? "rabbit" : given;
        return name.contains("@") ? name : name + "@" + ownHost();
    }

    private String ownHost() {
        String suffix = value(PREFIX + "k8s.hostname_suffix");
        return host + (suffix.isEmpty() || host.contains(".") ? "" : suffix);
    }

    private String value(String key) {
        Setting setting = settings.get(key);
        return setting == null ? "" : setting.value();
    }

    /**
     * The nodes of the cluster, as far as the settings name them.
     *
     * @param variables receives the settings with which the node looks for further ones
     */
    List<String> members(String self, Map<String, String> variables) {
        Setting backend = settings.getOrDefault(BACKEND, new Setting("", BACKEND, "classic_config"));
        String name = backend.value().replaceFirst("^rabbit_peer_discovery_", "");
        switch (name) {
            case "classic_config" -> {
                return nodes.isEmpty() || nodes.contains(self) ? nodes : joinListed(self, variables);
            }
            case "dns" -> {
                if (value(HOSTNAME).isEmpty() || value(SIZE).isEmpty()) {
                    remarks.fault(
                            backend,
                            "DNS discovery needs " + HOSTNAME + " (the name that resolves to all nodes) and " + SIZE
                                    + " (how many form the cluster). Otherwise nodes that cannot see"
                                    + " each other yet could form separate clusters");
                }
                variables.put(DNS, value(HOSTNAME));
                variables.put("LEVERET_EXPECTED_NODES", value(SIZE));
                return List.of();
            }
            case "k8s" -> {
                return pods(backend, self, variables);
            }
            default -> {
                remarks.fault(
                        backend,
                        "unsupported peer discovery backend. List all nodes in LEVERET_INITIAL_MEMBERS, or with "
                                + NODES + "1 and so on");
                return List.of();
            }
        }
    }

    /** A node that is not in the list joins those that are. */
    private List<String> joinListed(String self, Map<String, String> variables) {
        String list = NODES + "*: this node, " + self + ", is not in the list";
        if (nodes.stream().anyMatch(each -> withoutDomain(each).equals(withoutDomain(self)))) {
            // It is meant to be in the list, and would wait for itself.
            remarks.faults()
                    .add(list + ". Set RABBITMQ_NODENAME" + (isLongName ? "" : ", or RABBITMQ_USE_LONGNAME=true"));
        } else {
            remarks.warnings()
                    .add(list + ", so it joins the cluster of " + String.join(" or ", nodes) + ", and forms none");
            join(nodes, variables);
        }
        return List.of();
    }

    private static String withoutDomain(String node) {
        return node.replaceFirst("(@[^.]*[A-Za-z][^.]*)\\..*", "$1");
    }

    private static void join(List<String> others, Map<String, String> variables) {
        variables.put(
                JOIN,
                others.stream().map(PeerDiscoverySettings::host).distinct().collect(Collectors.joining(",")));
    }

    static String host(String node) {
        return node.substring(node.indexOf('@') + 1);
    }

    /**
     * The pods of a StatefulSet are numbered from 0, and their names differ in nothing else. Without their number, pod 0 forms the
     * cluster and each other pod joins those before it.
     */
    private List<String> pods(Setting backend, String self, Map<String, String> variables) {
        Matcher pod = POD.matcher(self);
        String size = value(SIZE);
        if (!pod.matches() || !size.matches("([1-9][0-9]?)?")) {
            remarks.fault(
                    backend,
                    "the pods must belong to a StatefulSet of 1 to " + NODES_MAX
                            + ", and be named after their hosts, such as"
                            + " rabbit@mq-0.mq-headless.shop.svc.cluster.local. This node is " + self);
            return List.of();
        }
        List<String> pods = IntStream.range(0, Integer.parseInt(size.isEmpty() ? pod.group(2) : size))
                .mapToObj(number -> pod.group(1) + number + pod.group(3))
                .toList();
        if (!size.isEmpty()) {
            // A pod that was added by scaling has a higher number than the size says.
            return Stream.concat(pods.stream(), Stream.of(self)).distinct().toList();
        }
        if (!pods.isEmpty()) {
            join(pods, variables);
        }
        return List.of();
    }
}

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

/** Determines the cluster members from {@code cluster_formation.*}: by a static list, DNS or Kubernetes pod names. */
final class PeerDiscoverySettings {
    static final String DNS_VARIABLE = "LEVERET_DISCOVERY_DNS";
    static final String JOIN_VARIABLE = "LEVERET_JOIN";

    private static final String PREFIX = "cluster_formation.";
    private static final String BACKEND_KEY = PREFIX + "peer_discovery_backend";
    private static final String SIZE_KEY = PREFIX + "target_cluster_size_hint";
    private static final String HOSTNAME_KEY = PREFIX + "dns.hostname";
    private static final String NODES_KEY_PREFIX = PREFIX + "classic_config.nodes.";
    private static final String CLEANUP_INTERVAL_KEY = PREFIX + "node_cleanup.interval";
    private static final String CLEANUP_WARNING_KEY = PREFIX + "node_cleanup.only_log_warning";
    private static final String CLEANUP_WARNING_VARIABLE = "LEVERET_NODE_CLEANUP_ONLY_LOG_WARNING";
    private static final Pattern POD_NAME = Pattern.compile("([^@]+@[^.]+-)([0-9]{1,2})((?:\\..*)?)");
    private static final int MAX_NODES = 99;

    private final String host;
    private final boolean isLongName;
    private final SettingsReport report;
    private final Map<String, Setting> settings = new HashMap<>();
    private final List<String> nodes = new ArrayList<>();

    /** @param host this machine's host name, with or without its domain */
    PeerDiscoverySettings(String host, boolean isLongName, SettingsReport report) {
        this.host = isLongName ? host : host.replaceFirst("\\..*", "");
        this.isLongName = isLongName;
        this.report = report;
    }

    void set(Setting setting, Map<String, String> vars) {
        if (setting.key().equals(SIZE_KEY)) {
            vars.put("LEVERET_TARGET_CLUSTER_SIZE", setting.value());
        } else if (setting.key().equals(CLEANUP_INTERVAL_KEY)) {
            setIfValid(
                    setting,
                    "0*[1-9][0-9]{0,8}",
                    "a positive number of seconds",
                    "LEVERET_NODE_CLEANUP_INTERVAL_SECONDS",
                    vars);
        } else if (setting.key().equals(CLEANUP_WARNING_KEY)) {
            setIfValid(setting, "true|false", "true or false", CLEANUP_WARNING_VARIABLE, vars);
        }
        if (setting.key().startsWith(NODES_KEY_PREFIX)) {
            nodes.add(setting.value());
        } else {
            settings.put(setting.key(), setting);
        }
    }

    /** Only warns of an invalid value, with which releases before 1.4.0 start. */
    private void setIfValid(
            Setting setting, String pattern, String expected, String variable, Map<String, String> vars) {
        if (setting.value().matches(pattern)) {
            vars.put(variable, setting.value());
        } else {
            report.warn(setting, "no effect, because the value is not " + expected);
        }
    }

    /** Returns this node's full name. {@code configuredName} may lack the host part; null selects the default name. */
    String nodeName(@Nullable String configuredName) {
        String name = configuredName == null ? "rabbit" : configuredName;
        return name.contains("@") ? name : name + "@" + localHost();
    }

    private String localHost() {
        String suffix = value(PREFIX + "k8s.hostname_suffix");
        return host + (suffix.isEmpty() || host.contains(".") ? "" : suffix);
    }

    private String value(String key) {
        Setting setting = settings.get(key);
        return setting == null ? "" : setting.value();
    }

    /** Returns the explicitly named members, and adds the variables that the node needs to discover any others. */
    List<String> members(String localNode, Map<String, String> vars) {
        Setting backend = settings.getOrDefault(BACKEND_KEY, new Setting("", BACKEND_KEY, "classic_config"));
        String name = backend.value().replaceFirst("^rabbit_peer_discovery_", "");
        switch (name) {
            case "classic_config" -> {
                return nodes.isEmpty() || nodes.contains(localNode) ? nodes : joinListed(localNode, vars);
            }
            case "dns" -> {
                if (value(HOSTNAME_KEY).isEmpty() || value(SIZE_KEY).isEmpty()) {
                    report.addError(
                            backend,
                            "DNS discovery needs " + HOSTNAME_KEY + " (the name that resolves to all nodes) and "
                                    + SIZE_KEY
                                    + " (how many form the cluster). Otherwise nodes that cannot see"
                                    + " each other yet could form separate clusters");
                }
                vars.put(DNS_VARIABLE, value(HOSTNAME_KEY));
                vars.put("LEVERET_EXPECTED_NODES", value(SIZE_KEY));
                return List.of();
            }
            case "k8s" -> {
                disableCleanup(vars);
                return podMembers(backend, localNode, vars);
            }
            default -> {
                report.addError(
                        backend,
                        "unsupported peer discovery backend. List all nodes in LEVERET_INITIAL_MEMBERS, or with "
                                + NODES_KEY_PREFIX + "1 and so on");
                return List.of();
            }
        }
    }

    /** A pod's list is derived from its own name and the size hint, so it may omit pods that exist. */
    private void disableCleanup(Map<String, String> vars) {
        Setting setting = settings.get(CLEANUP_WARNING_KEY);
        if (setting != null && vars.remove(CLEANUP_WARNING_VARIABLE, "false")) {
            report.warn(
                    setting,
                    "no effect, because nodes do not ask Kubernetes which pods exist. A replaced pod rejoins under its"
                            + " name. Before you scale down, reset the nodes that go, or run forget_cluster_node afterwards");
        }
    }

    /** Configures a node that is not in the list to join the listed nodes. */
    private List<String> joinListed(String localNode, Map<String, String> vars) {
        String message = NODES_KEY_PREFIX + "*: this node, " + localNode + ", is not in the list";
        if (nodes.stream().anyMatch(node -> withoutDomain(node).equals(withoutDomain(localNode)))) {
            // The names differ only in the domain, so this is probably a mistake and the node would wait for itself.
            report.errors()
                    .add(message + ". Set RABBITMQ_NODENAME" + (isLongName ? "" : ", or RABBITMQ_USE_LONGNAME=true"));
        } else {
            report.warnings()
                    .add(message + ", so it joins the cluster of " + String.join(" or ", nodes) + ", and forms none");
            join(nodes, vars);
        }
        return List.of();
    }

    private static String withoutDomain(String node) {
        return node.replaceFirst("(@[^.]*[A-Za-z][^.]*)\\..*", "$1");
    }

    private static void join(List<String> seeds, Map<String, String> vars) {
        vars.put(
                JOIN_VARIABLE,
                seeds.stream().map(PeerDiscoverySettings::host).distinct().collect(Collectors.joining(",")));
    }

    static String host(String node) {
        return node.substring(node.indexOf('@') + 1);
    }

    /**
     * Derives the members from the pod name. The pods of a StatefulSet differ only in their ordinal.
     * If the cluster size is unknown, the first pod forms the cluster and every other pod joins the lower-numbered ones.
     */
    private List<String> podMembers(Setting backend, String localNode, Map<String, String> vars) {
        Matcher pod = POD_NAME.matcher(localNode);
        String size = value(SIZE_KEY);
        if (!pod.matches() || !size.matches("([1-9][0-9]?)?")) {
            report.addError(
                    backend,
                    "the pods must belong to a StatefulSet of 1 to " + MAX_NODES
                            + ", and be named after their hosts, such as"
                            + " rabbit@mq-0.mq-headless.shop.svc.cluster.local. This node is " + localNode);
            return List.of();
        }
        int ordinal = Integer.parseInt(pod.group(2));
        String start = value(PREFIX + "k8s.ordinal_start");
        int first = start.isEmpty() ? 0 : (int) Math.min(Long.parseLong(start), ordinal);
        List<String> pods = IntStream.range(first, size.isEmpty() ? ordinal : first + Integer.parseInt(size))
                .mapToObj(number -> pod.group(1) + number + pod.group(3))
                .toList();
        if (!size.isEmpty()) {
            // Include the local node, because a pod added by scaling up has an ordinal beyond the configured size.
            return Stream.concat(pods.stream(), Stream.of(localNode)).distinct().toList();
        }
        if (!pods.isEmpty()) {
            join(pods, vars);
        }
        return List.of();
    }
}

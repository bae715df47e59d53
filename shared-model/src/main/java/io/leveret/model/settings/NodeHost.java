package io.leveret.model.settings;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Selects the host that a node is named after: this machine's name, or {@code localhost}. Stored data decides, so that
 * a node's identity never depends on whether DNS works during a start. Only a new, standalone node falls back to
 * {@code localhost} if the name does not resolve. The node, the admin and the CLI must agree. Performs blocking I/O.
 *
 * @param warning explains a fallback to {@code localhost}
 */
public record NodeHost(String name, Optional<String> warning) {
    private static final String FALLBACK = "localhost";
    private static final String DATA_VARIABLE = "LEVERET_DATA";

    /** The node's data directory, which the packages' launcher passes to the admin. */
    private static final String NODE_DATA_VARIABLE = "_LEVERET_NODE_DATA";

    public static NodeHost select(Map<String, String> env) {
        return select(env, LocalHost.lookUp());
    }

    /** Like {@link #select}, for an environment whose data directory may be the admin's own. */
    public static NodeHost selectForAdmin(Map<String, String> env) {
        Map<String, String> nodeEnv = new HashMap<>(env);
        String dir = env.getOrDefault(NODE_DATA_VARIABLE, env.get(DATA_VARIABLE));
        nodeEnv.compute(DATA_VARIABLE, (key, old) -> dir != null && StateDirectory.hasData(dir) ? dir : null);
        return select(nodeEnv);
    }

    static NodeHost select(Map<String, String> env, LocalHost host) {
        Candidate regular = new Candidate(RabbitMqSettings.readUsable(env, host.name()));
        Candidate fallback = new Candidate(RabbitMqSettings.readUsable(env, FALLBACK));
        boolean sharesDirectory = regular.dataDir().equals(fallback.dataDir());
        boolean isRegular = sharesDirectory
                ? regular.node().equals(fallback.node()) || regular.isOwner()
                : StateDirectory.hasData(regular.dataDir())
                        || (Files.exists(Path.of(regular.dataDir())) && !StateDirectory.hasData(fallback.dataDir()));
        if (isRegular) {
            return new NodeHost(host.name(), Optional.empty());
        }
        String prefix = "this node is " + fallback.node() + " instead of " + regular.node() + ", because ";
        String advice = ". Other hosts cannot cluster with it: see docs/operating/clustering.md#node-names";
        if (sharesDirectory ? fallback.isOwner() : StateDirectory.hasData(fallback.dataDir())) {
            return new NodeHost(FALLBACK, Optional.of(prefix + fallback.dataDir() + " has its data" + advice));
        }
        return host.isResolvable() || fallback.needsOtherHosts()
                ? new NodeHost(host.name(), Optional.empty())
                : new NodeHost(FALLBACK, Optional.of(prefix + "the host name does not resolve" + advice));
    }

    /** The settings that result from one choice of host. */
    private record Candidate(Map<String, String> vars) {
        String node() {
            return vars.getOrDefault("LEVERET_NODE_NAME", "");
        }

        String dataDir() {
            return vars.getOrDefault(DATA_VARIABLE, ".leveret/" + node()).strip();
        }

        /** Whether the owner file starts with this node's name. The node validates the file when it opens the data. */
        boolean isOwner() {
            try {
                byte[] owner = Files.readAllBytes(Path.of(dataDir(), "metadata", "owner"));
                char length = (char) node().getBytes(StandardCharsets.UTF_8).length;
                return new String(owner, StandardCharsets.UTF_8).startsWith(length + node());
            } catch (IOException e) {
                return false;
            }
        }

        boolean needsOtherHosts() {
            return vars.containsKey(PeerDiscoverySettings.JOIN_VARIABLE)
                    || vars.containsKey(PeerDiscoverySettings.DNS_VARIABLE)
                    || Stream.of(vars.getOrDefault("LEVERET_INITIAL_MEMBERS", "")
                                    .split(","))
                            .anyMatch(member -> !member.contains("@" + FALLBACK));
        }
    }
}

package io.leveret.node.server.lifecycle;

import io.leveret.model.Majority;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.view.MemberView;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.raft.RaftRoles;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.spi.KnownMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a snapshot of this process and its cluster for cluster_status, in any broker state. Not thread-safe. */
public final class MemberStatus {
    private final NodeConfig config;
    private final @Nullable Roster roster;
    private final @Nullable RatisMetadataStore store;
    private final ClusterImage image;
    private final RaftRoles roles;
    private final Map<NodeName, String> controlAddresses = new TreeMap<>();

    /** {@code roster} is null if the node belongs to no cluster. {@code store} is null while the broker is stopped. */
    public MemberStatus(NodeConfig config, @Nullable Roster roster, @Nullable RatisMetadataStore store) {
        this.config = config;
        this.roster = roster;
        this.store = store;
        image = store == null ? ClusterImage.EMPTY : store.cluster();
        roles = store == null ? RaftRoles.UNKNOWN : RaftRoles.of(store);
        // Without a majority, the local cluster metadata may be much older than the stored member list.
        Iterable<MemberAddress> members = store != null && store.hasMajority()
                ? image.addresses().values()
                : roster == null ? config.members() : roster.members();
        members.forEach(address -> controlAddresses.put(address.name(), address.control()));
    }

    /** @param discoveryReason why the node has not found a cluster yet */
    public KnownMembers knownMembers(String state, String version, String discoveryReason) {
        NodeName name = config.nodeName();
        MemberView self = new MemberView(
                name.value(),
                config.self().control(),
                roleName(config.role()),
                raftRoleName(name),
                version,
                store == null ? null : store.boot(),
                state,
                image.isDraining(name),
                waitReasons(state, discoveryReason),
                null);
        List<MemberView> others = Stream.of(controlAddresses.keySet(), roles.voters(), roles.learners())
                .flatMap(names -> names.stream())
                .distinct()
                .filter(node -> !node.equals(name))
                .map(this::peerView)
                .toList();
        return new KnownMembers(roster == null ? null : roster.clusterId(), self, others);
    }

    private MemberView peerView(NodeName name) {
        ClusterNode node = image.node(name);
        return new MemberView(
                name.value(),
                controlAddresses.get(name),
                node == null ? null : roleName(node.role()),
                raftRoleName(name),
                new FeatureFlags(image).version(name),
                node == null ? null : node.boot(),
                null,
                image.isDraining(name),
                roles.learners().contains(name) ? List.of(catchUpReason(name)) : List.of(),
                null);
    }

    private static String roleName(NodeRole role) {
        return role == NodeRole.WITNESS ? "witness" : "data";
    }

    private @Nullable String raftRoleName(NodeName name) {
        if (roles.voters().contains(name)) {
            return name.equals(roles.leader()) ? "leader" : "voter";
        }
        return roles.learners().contains(name) ? "learner" : null;
    }

    private List<String> waitReasons(String state, String discoveryReason) {
        return switch (state) {
            case "stopped" -> List.of("start_app");
            case "waiting" -> List.of("the data directory, which another process has locked");
            case "stopping" -> List.of("other nodes to take over its queues");
            case "starting" -> List.of(startupReason(discoveryReason));
            case "leaving" -> List.of(leaveReason());
            case "paused" -> List.of(roles.leader() == null ? majorityReason() : "its disk, or the newest metadata");
            default -> config.isSafeMode() ? List.of("a restart without LEVERET_SAFE_MODE") : runningReasons();
        };
    }

    private String startupReason(String discoveryReason) {
        if (store == null) {
            return discoveryReason.isEmpty()
                    ? "its data to be read"
                    : roster == null ? "a cluster: " + discoveryReason : discoveryReason;
        }
        if (store.isWaitingToJoin()) {
            return "a majority of " + controlAddresses.keySet()
                    + " without this node, which has no current metadata to vote with";
        }
        if (roles.equals(RaftRoles.UNKNOWN)) {
            return "the nodes " + controlAddresses.keySet() + ": all to form a cluster, or a majority to let it join";
        }
        if (store.hasMajority()) {
            return "its queues and definitions to be loaded";
        }
        boolean isVoter = roles.voters().contains(config.nodeName());
        return isVoter && roles.leader() == null ? majorityReason() : catchUpReason(config.nodeName());
    }

    private String catchUpReason(NodeName name) {
        return "the metadata from the Raft leader" + (roles.learners().contains(name) ? ", to become a voter" : "");
    }

    private String leaveReason() {
        int queues = image.queuesDependingOn(config.nodeName()).size();
        if (roles.leader() == null) {
            return majorityReason();
        }
        return queues == 0
                ? "its removal from the Raft voters"
                : "other nodes to have " + queues + " of its queues in sync";
    }

    private String majorityReason() {
        return "a majority: " + Majority.of(roles.voters().size()) + " of " + roles.voters();
    }

    private List<String> runningReasons() {
        NodeName name = config.nodeName();
        int leaderless = 0;
        int unsynchronised = 0;
        for (QueuePlacement placement : image.placements().values()) {
            if (placement.replica(name) != null && placement.leader() == null) {
                leaderless++;
            } else if (placement.replica(name) != null && !placement.inSync().contains(name)) {
                unsynchronised++;
            }
        }
        List<String> reasons = new ArrayList<>();
        if (roles.leader() == null) {
            reasons.add(majorityReason());
        }
        if (leaderless > 0) {
            reasons.add("a leader for " + leaderless + " of its queues");
        }
        if (unsynchronised > 0) {
            reasons.add("the synchronisation of " + unsynchronised + " of its mirrors");
        }
        if (image.isDraining(name)) {
            reasons.add("revive");
        }
        return reasons;
    }
}

package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.node.tls.TlsMaterial;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a metadata store.
 *
 * @param node this node, which is one of the voters
 * @param voters the initial voters, identical on every node; used only when the cluster is formed
 * @param listenAddress the local address that the Raft server listens on
 * @param dir the directory for the log and the snapshots; nothing else may use it
 * @param clusterName derived from the secret, so nodes with different secrets never form a cluster
 * @param minElectionTimeout minimum election timeout; the maximum is twice as long
 * @param pauseAfter time without a majority after which the listeners are notified
 * @param proposalTimeout time after which a proposal or an up-to-date read fails
 * @param snapshotEntries number of log entries between two snapshots
 * @param tls null to disable TLS
 */
public record MetadataSettings(
        NodeName node,
        List<Voter> voters,
        String listenAddress,
        Path dir,
        String clusterName,
        Duration minElectionTimeout,
        Duration pauseAfter,
        Duration proposalTimeout,
        long snapshotEntries,
        @Nullable TlsMaterial tls) {
    private static final Duration MIN_ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(15);
    private static final long SNAPSHOT_ENTRIES = 20_000;

    /** A voting node and its address. The host name is resolved for each connection. */
    public record Voter(NodeName node, String host, int port) {}

    public MetadataSettings {
        if (voters.stream().filter(voter -> voter.node().equals(node)).count() != 1) {
            throw new IllegalArgumentException("the initial members must name " + node + " exactly once");
        }
    }

    /** Creates settings with the default timeouts. */
    public static MetadataSettings of(
            NodeName node,
            List<Voter> voters,
            String listenAddress,
            Path directory,
            String clusterName,
            Duration pauseAfter) {
        return new MetadataSettings(
                node,
                List.copyOf(voters),
                listenAddress,
                directory,
                clusterName,
                MIN_ELECTION_TIMEOUT,
                pauseAfter,
                PROPOSAL_TIMEOUT,
                SNAPSHOT_ENTRIES,
                null);
    }

    public MemberFiles files() {
        return new MemberFiles(dir);
    }

    /** Reads the current member state from the directory. */
    public MemberState readState() throws IOException {
        return files().readState(this::groupDirectory);
    }

    /** Returns the Raft group's directory for a cluster generation. */
    public Path groupDirectory(int generation) {
        return dir.resolve(groupId(clusterName, generation).getUuid().toString());
    }

    static RaftGroupId groupId(String clusterName, int generation) {
        String name = "leveret metadata " + clusterName + " " + generation;
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the directory of the Raft log that matches the stored messages: the retired log, if there is one. */
    Path logDirectory() throws IOException {
        MemberState state = readState();
        return state.hasRetiredLog() ? files().retiredLog : groupDirectory(state.logGeneration());
    }

    Duration maxElectionTimeout() {
        return minElectionTimeout.multipliedBy(2);
    }

    Voter localVoter() {
        return voters.stream()
                .filter(voter -> voter.node().equals(node))
                .findFirst()
                .orElseThrow();
    }
}

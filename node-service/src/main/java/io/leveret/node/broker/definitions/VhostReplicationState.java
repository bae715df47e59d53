package io.leveret.node.broker.definitions;

import io.leveret.model.VhostName;
import java.util.Collection;
import java.util.List;

/**
 * The role and replication state of a vhost in a pair of an active and a passive cluster. Contains passwords.
 *
 * @param revision incremented on each change, so that a change based on outdated metadata is refused
 * @param source the AMQP URIs of the other cluster; retained after a promotion, for the next switchover
 * @param epochBase the vhost's queues have epochs above this value: see docs/internals/replication.md,
 *     "Passive clusters"
 * @param users the users that were copied from the active cluster, and are deleted when it deletes them
 */
public record VhostReplicationState(
        long revision,
        Role role,
        Pair pair,
        List<String> source,
        long epochBase,
        Progress progress,
        List<String> users,
        ReplicationLineage history) {
    /** The name under which a replication link appears in shovel listings. */
    public static final String LINK_NAME = "standby";

    /** The state of a vhost that is not replicated to or from another cluster. */
    public static final VhostReplicationState NONE = new VhostReplicationState(
            0, Role.ACTIVE, Pair.NONE, List.of(), 0, Progress.NOTHING, List.of(), ReplicationLineage.NONE);

    /** The role of a vhost in an active/passive cluster pair. The constant names are persisted, and must not change. */
    public enum Role {
        ACTIVE,
        /** Active, but a switchover has blocked its publishers and paused its deliveries. */
        YIELDING,
        PASSIVE
    }

    /**
     * Identifies an active/passive cluster pair; {@code term} counts its promotions. Clusters that share the random id
     * have comparable message ids. The id is empty until the clusters first connect.
     */
    public record Pair(String id, long term) {
        public static final Pair NONE = new Pair("", 0);

        public boolean isSame(Pair other) {
            return !id.isEmpty() && id.equals(other.id);
        }
    }

    /**
     * The replication progress of a passive vhost at the time this state was stored.
     *
     * @param untilMillis the time up to which the copy was complete; 0 if it is incomplete
     * @param activeBase the active vhost's {@code epochBase} at the last {@link ReplicationLineage} mark
     * @param activeIndex the active cluster's metadata index at that time
     * @param activeRevision the revision of the active vhost's replication state at that time
     */
    public record Progress(long untilMillis, long activeBase, long activeIndex, long activeRevision) {
        public static final Progress NOTHING = new Progress(0, 0, 0, 0);

        public Progress withUntilMillis(long millis) {
            return new Progress(millis, activeBase, activeIndex, activeRevision);
        }
    }

    /** Returns the error message for clients of a passive vhost. */
    public static String passiveMessage(VhostName vhost) {
        return "vhost '" + vhost + "' is passive: it replicates from another cluster. Use the active cluster, or run"
                + " 'leveretctl passive promote' here";
    }

    /** Returns whether this vhost is, or was, paired with one in another cluster. */
    public boolean isPaired() {
        return !pair.id().isEmpty();
    }

    public VhostReplicationState with(Role value) {
        return new VhostReplicationState(revision, value, pair, source, epochBase, progress, users, history);
    }

    public VhostReplicationState with(Pair value) {
        return new VhostReplicationState(revision, role, value, source, epochBase, progress, users, history);
    }

    public VhostReplicationState with(Progress value) {
        return new VhostReplicationState(revision, role, pair, source, epochBase, value, users, history);
    }

    public VhostReplicationState withSource(List<String> uris) {
        return new VhostReplicationState(revision, role, pair, List.copyOf(uris), epochBase, progress, users, history);
    }

    public VhostReplicationState withEpochBase(long base) {
        return new VhostReplicationState(revision, role, pair, source, base, progress, users, history);
    }

    public VhostReplicationState withUsers(Collection<String> names) {
        return new VhostReplicationState(
                revision, role, pair, source, epochBase, progress, List.copyOf(names), history);
    }

    public VhostReplicationState with(ReplicationLineage value) {
        return new VhostReplicationState(revision, role, pair, source, epochBase, progress, users, value);
    }

    /** Returns a copy with the next revision number. */
    public VhostReplicationState nextRevision() {
        return new VhostReplicationState(revision + 1, role, pair, source, epochBase, progress, users, history);
    }

    /** Omits the URIs, because they contain passwords. */
    @Override
    public String toString() {
        return "Replication[" + role + ", revision " + revision + "]";
    }
}

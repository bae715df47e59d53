package io.leveret.node.broker.definitions;

import io.leveret.model.VhostName;
import java.util.Collection;
import java.util.List;

/**
 * The part that a vhost plays in a pair of an active and a passive cluster. It has passwords.
 *
 * @param revision grows by one with each change, so that a change from an outdated image is refused
 * @param source AMQP URIs of the other cluster; kept after a promotion, for the next switchover
 * @param epochBase the queues of the vhost have epochs above it: see docs/internals/replication.md, "Passive clusters"
 * @param users those who came from the active cluster, and are deleted when they are deleted there
 */
public record VhostReplicationState(
        long revision,
        Role role,
        Pair pair,
        List<String> source,
        long epochBase,
        ReplicationProgress progress,
        List<String> users,
        ReplicationLineage history) {
    /** The name under which lists of shovels show a replication link. */
    public static final String LINK_NAME = "standby";

    /** A vhost that belongs to no pair. */
    public static final VhostReplicationState NONE = new VhostReplicationState(
            0, Role.ACTIVE, Pair.NONE, List.of(), 0, ReplicationProgress.NOTHING, List.of(), ReplicationLineage.NONE);

    /** The names are stored. */
    public enum Role {
        ACTIVE,
        /** Active, but a switchover has blocked its publishers and paused its deliveries. */
        YIELDING,
        PASSIVE
    }

    /**
     * @param id random, and the same in both clusters: their message ids are comparable. Empty before the first contact
     * @param term counts the promotions
     */
    public record Pair(String id, long term) {
        public static final Pair NONE = new Pair("", 0);

        public boolean isSame(Pair other) {
            return !id.isEmpty() && id.equals(other.id);
        }
    }

    /**
     * How far a passive vhost had come when this was stored.
     *
     * @param untilMillis the copy was complete until then; 0: it is not complete
     * @param activeBase with the next two: the epoch base, metadata index and revision that the active cluster had at
     *     the last mark
     */
    public record ReplicationProgress(long untilMillis, long activeBase, long activeIndex, long activeRevision) {
        public static final ReplicationProgress NOTHING = new ReplicationProgress(0, 0, 0, 0);

        public ReplicationProgress withUntilMillis(long millis) {
            return new ReplicationProgress(millis, activeBase, activeIndex, activeRevision);
        }
    }

    /** What clients are told. */
    public static String passiveMessage(VhostName vhost) {
        return "vhost '" + vhost + "' is passive: it replicates from another cluster. Use the active cluster, or run"
                + " 'leveretctl standby promote' here";
    }

    /** Whether another cluster has, or has had, the same messages. */
    public boolean isPaired() {
        return !pair.id().isEmpty();
    }

    public VhostReplicationState with(Role newValue) {
        return new VhostReplicationState(revision, newValue, pair, source, epochBase, progress, users, history);
    }

    public VhostReplicationState with(Pair newValue) {
        return new VhostReplicationState(revision, role, newValue, source, epochBase, progress, users, history);
    }

    public VhostReplicationState with(ReplicationProgress newValue) {
        return new VhostReplicationState(revision, role, pair, source, epochBase, newValue, users, history);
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

    public VhostReplicationState with(ReplicationLineage newValue) {
        return new VhostReplicationState(revision, role, pair, source, epochBase, progress, users, newValue);
    }

    /** This as the next revision. */
    public VhostReplicationState nextRevision() {
        return new VhostReplicationState(revision + 1, role, pair, source, epochBase, progress, users, history);
    }

    /** Without the URIs, because those have passwords. */
    @Override
    public String toString() {
        return "Replication[" + role + ", revision " + revision + "]";
    }
}

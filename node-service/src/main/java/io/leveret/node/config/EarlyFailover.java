package io.leveret.node.config;

import io.leveret.node.cluster.replication.context.ReplicationSettings;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How long the cluster waits for an unresponsive node that is not yet recorded as down. Zero disables a timeout.
 *
 * @param mirrorLag how far an unresponsive mirror may fall behind the other replicas
 * @param leaderSilence how long a node may be unresponsive before synchronised mirrors take over its queues
 * @param electsOnEviction whether a Raft leader may be replaced after {@code mirrorLag}, before the election timeout
 */
public record EarlyFailover(Duration mirrorLag, Duration leaderSilence, boolean electsOnEviction) {

    private static final int MIN_LAG_MILLIS = 60;
    /** Minimum for {@code leaderSilence}: twice the Raft heartbeat interval of half a second. */
    private static final int MIN_SILENCE_MILLIS = 1_000;

    /**
     * Reads the timeouts. Each defaults to disabled if the operator has explicitly set the longer timeout that it would
     * pre-empt (the mirror deadline, the net tick time or the election timeout).
     */
    static EarlyFailover read(EnvironmentSettings env, Duration electionTimeout) {
        long defaultLagMillis =
                TimeUnit.NANOSECONDS.toMillis(ReplicationSettings.defaults().mirrorLagNanos());
        return new EarlyFailover(
                env.millis(
                        "LEVERET_MIRROR_LAG_MILLIS",
                        env.optional("LEVERET_MIRROR_DEADLINE_SECONDS") == null ? defaultLagMillis : 0,
                        MIN_LAG_MILLIS),
                env.millis(
                        "LEVERET_LEADER_SILENCE_MILLIS",
                        env.optional("LEVERET_NET_TICKTIME") == null ? 2 * electionTimeout.toMillis() : 0,
                        MIN_SILENCE_MILLIS),
                env.optional("LEVERET_ELECTION_TIMEOUT_SECONDS") == null
                        || env.optional("LEVERET_MIRROR_LAG_MILLIS") != null);
    }
}

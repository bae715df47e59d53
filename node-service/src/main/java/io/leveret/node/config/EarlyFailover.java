package io.leveret.node.config;

import io.leveret.node.cluster.replication.ReplicationSettings;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How long the cluster waits for an unresponsive node that is not yet recorded as down. Zero disables a timeout.
 *
 * @param mirrorLag how far an unresponsive mirror may fall behind the other replicas
 * @param leaderSilence how long a node may be unresponsive before synchronised mirrors take over its queues
 */
public record EarlyFailover(Duration mirrorLag, Duration leaderSilence) {

    private static final int MIN_LAG_MILLIS = 60;
    /** Allows for Raft's heartbeats, which are half a second apart. */
    private static final int MIN_SILENCE_MILLIS = 1_000;

    /**
     * Reads the timeouts. Each is disabled by default if the corresponding longer timeout is set explicitly, because
     * the operator then expects the cluster to wait that long.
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
                        MIN_SILENCE_MILLIS));
    }
}

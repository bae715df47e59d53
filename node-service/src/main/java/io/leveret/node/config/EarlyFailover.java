package io.leveret.node.config;

import io.leveret.node.cluster.replication.ReplicationSettings;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How soon the cluster stops waiting for a node that is not down yet. Zero turns a timer off.
 *
 * @param mirrorLag how far a silent mirror may fall behind the other replicas
 * @param leaderSilence after this silence of a node, synchronised mirrors take over its queues
 */
public record EarlyFailover(Duration mirrorLag, Duration leaderSilence) {

    private static final int MIN_LAG_MILLIS = 60;
    /** Raft's heartbeats are half a second apart. */
    private static final int MIN_SILENCE_MILLIS = 1_000;

    /** An operator who has set the longer timer expects the cluster to wait for it, so the shorter one is then off by default. */
    static EarlyFailover read(EnvironmentSettings settings, Duration electionTimeout) {
        long defaultLagMillis =
                TimeUnit.NANOSECONDS.toMillis(ReplicationSettings.defaults().mirrorLagNanos());
        return new EarlyFailover(
                settings.millis(
                        "LEVERET_MIRROR_LAG_MILLIS",
                        settings.optional("LEVERET_MIRROR_DEADLINE_SECONDS") == null ? defaultLagMillis : 0,
                        MIN_LAG_MILLIS),
                settings.millis(
                        "LEVERET_LEADER_SILENCE_MILLIS",
                        settings.optional("LEVERET_NET_TICKTIME") == null ? 2 * electionTimeout.toMillis() : 0,
                        MIN_SILENCE_MILLIS));
    }
}

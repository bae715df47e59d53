package io.leveret.admin.cluster;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.springframework.stereotype.Component;

/** The wall clock of the node that serves this admin, for comparisons with times that nodes report. Thread-safe. */
@Component
public class ClusterClock implements InstantSource {
    private final NodeClient client;
    private final Clock localClock;

    ClusterClock(NodeClient client, Clock localClock) {
        this.client = client;
        this.localClock = localClock;
    }

    /** Returns how far this clock is ahead of the admin's own. */
    public Duration offset() {
        return Duration.ofMillis(client.clockOffsetMillis());
    }

    @Override
    public Instant instant() {
        return localClock.instant().plus(offset());
    }
}

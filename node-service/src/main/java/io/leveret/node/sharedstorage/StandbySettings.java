package io.leveret.node.sharedstorage;

import java.time.Duration;

/**
 * Settings for the lease on a shared data directory.
 *
 * @param lease the time within which the owner must renew the lease, or else halt
 * @param margin how long a standby waits after the lease has expired, to allow for clock drift
 * @param owner a one-line, human-readable description of this process, such as its control address
 */
public record StandbySettings(Duration lease, Duration margin, String owner) {}

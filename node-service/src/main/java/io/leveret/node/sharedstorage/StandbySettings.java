package io.leveret.node.sharedstorage;

import java.time.Duration;

/**
 * How long a node owns the data folder without renewing its lease.
 *
 * @param lease the owner must renew the lease within this time, or halts
 * @param margin a waiting process takes over when the lease was over for this long, because clocks do not run equally
 *     fast
 * @param owner tells people which process has the lease, such as its control address; one line
 */
public record StandbySettings(Duration lease, Duration margin, String owner) {}

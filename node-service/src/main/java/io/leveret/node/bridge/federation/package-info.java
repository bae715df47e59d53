/**
 * Federation: policies link exchanges and queues in this cluster to those of upstream brokers. Start with
 * {@link io.leveret.node.bridge.federation.FederationPlanner}.
 */
@NullMarked
package io.leveret.node.bridge.federation;

import org.jspecify.annotations.NullMarked;

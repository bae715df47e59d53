/**
 * Federation: policies link exchanges and queues of this cluster with others, the upstreams. Start with
 * {@link io.leveret.node.bridge.federation.FederationPlanner}.
 */
@NullMarked
package io.leveret.node.bridge.federation;

import org.jspecify.annotations.NullMarked;

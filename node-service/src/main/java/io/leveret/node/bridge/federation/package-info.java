/** Federation: policies link local exchanges and queues to upstream brokers. See {@code FederationPlanner}. */
@NullMarked
package io.leveret.node.bridge.federation;

import org.jspecify.annotations.NullMarked;

/** How a node joins, leaves, is forced to boot, drains and stops. A join starts at {@link io.leveret.node.server.lifecycle.ClusterJoin}. */
@NullMarked
package io.leveret.node.server.lifecycle;

import org.jspecify.annotations.NullMarked;

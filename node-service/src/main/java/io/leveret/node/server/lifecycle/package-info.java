/** Node lifecycle: joining (start at {@code ClusterJoin}), leaving, force_boot, draining and stopping. */
@NullMarked
package io.leveret.node.server.lifecycle;

import org.jspecify.annotations.NullMarked;

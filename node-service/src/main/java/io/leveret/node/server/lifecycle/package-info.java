/**
 * Node lifecycle: joining, leaving, force_boot, draining and stopping. The entry point for joining is
 * {@link io.leveret.node.server.lifecycle.ClusterJoin}.
 */
@NullMarked
package io.leveret.node.server.lifecycle;

import org.jspecify.annotations.NullMarked;

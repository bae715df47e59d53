/**
 * Keeps a node from routing with stale definitions: the routing lease, and the barrier that a change of definitions passes
 * before it is acknowledged. See docs/internals/replication.md, "Routing lease".
 */
@NullMarked
package io.leveret.node.cluster.lease;

import org.jspecify.annotations.NullMarked;

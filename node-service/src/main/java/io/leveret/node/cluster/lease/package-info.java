/**
 * Prevents a node from routing with stale definitions, by means of the routing lease and a barrier that each definition
 * change passes before it is acknowledged. See docs/internals/replication.md, "Routing lease".
 */
@NullMarked
package io.leveret.node.cluster.lease;

import org.jspecify.annotations.NullMarked;

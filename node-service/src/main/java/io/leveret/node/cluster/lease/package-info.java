/**
 * Prevents a node from routing with stale definitions. Routing requires a lease, and a change is confirmed only once
 * all lease holders have it. See docs/internals/replication.md, "Routing lease".
 */
@NullMarked
package io.leveret.node.cluster.lease;

import org.jspecify.annotations.NullMarked;

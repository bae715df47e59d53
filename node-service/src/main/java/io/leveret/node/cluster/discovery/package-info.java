/** Determines which cluster a node belongs to, and finds one for a new node. See docs/operating/clustering.md. */
@NullMarked
package io.leveret.node.cluster.discovery;

import org.jspecify.annotations.NullMarked;

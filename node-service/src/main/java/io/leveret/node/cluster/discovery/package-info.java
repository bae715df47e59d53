/** Which cluster a node belongs to, and how a new node finds one: see docs/operating/clustering.md. */
@NullMarked
package io.leveret.node.cluster.discovery;

import org.jspecify.annotations.NullMarked;

/** Tracks which nodes are alive, using Hazelcast. It only provides hints, and makes no decisions. */
@NullMarked
package io.leveret.node.cluster.membership;

import org.jspecify.annotations.NullMarked;

/** The Ratis-based metadata store and its files. No other package depends on Ratis. */
@NullMarked
package io.leveret.node.cluster.raft;

import org.jspecify.annotations.NullMarked;

/** The metadata store on Ratis, and its files. No other package knows Ratis. */
@NullMarked
package io.leveret.node.cluster.raft;

import org.jspecify.annotations.NullMarked;

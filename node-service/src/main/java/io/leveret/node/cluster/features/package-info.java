/** Announces the feature flags of this node, and records in its data folder those that are enabled. */
@NullMarked
package io.leveret.node.cluster.features;

import org.jspecify.annotations.NullMarked;

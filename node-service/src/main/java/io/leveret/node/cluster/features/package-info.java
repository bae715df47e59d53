/** Announces this node's feature flags, and records the enabled ones in its data directory. */
@NullMarked
package io.leveret.node.cluster.features;

import org.jspecify.annotations.NullMarked;

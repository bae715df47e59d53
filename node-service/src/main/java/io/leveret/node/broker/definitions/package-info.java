/** Immutable snapshots of the cluster's definitions, and the changes that can be applied to them. */
@NullMarked
package io.leveret.node.broker.definitions;

import org.jspecify.annotations.NullMarked;

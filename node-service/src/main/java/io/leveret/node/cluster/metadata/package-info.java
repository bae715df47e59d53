/** The cluster metadata: its immutable image, the commands that change it, and the rules for applying them. */
@NullMarked
package io.leveret.node.cluster.metadata;

import org.jspecify.annotations.NullMarked;

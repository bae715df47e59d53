/** The cluster metadata: its image, the commands that change it, and their rules. */
@NullMarked
package io.leveret.node.cluster.metadata;

import org.jspecify.annotations.NullMarked;

/** How far each node has come, as its peers remember it: see docs/operating/recovery.md. */
@NullMarked
package io.leveret.node.cluster.progress;

import org.jspecify.annotations.NullMarked;

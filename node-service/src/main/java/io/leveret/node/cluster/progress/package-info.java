/** Detects stale data directories from the progress marks that peers record. See docs/operating/recovery.md. */
@NullMarked
package io.leveret.node.cluster.progress;

import org.jspecify.annotations.NullMarked;

/** Detects stale data directories, using version numbers that peers record. See docs/operating/recovery.md. */
@NullMarked
package io.leveret.node.cluster.progress;

import org.jspecify.annotations.NullMarked;

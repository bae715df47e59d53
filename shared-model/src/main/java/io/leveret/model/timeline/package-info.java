/** The entries of the cluster timeline, as exchanged between nodes, admins and the CLI. */
@NullMarked
package io.leveret.model.timeline;

import org.jspecify.annotations.NullMarked;

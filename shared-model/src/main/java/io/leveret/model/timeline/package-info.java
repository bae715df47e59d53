/** The entries of the cluster's timeline, as nodes, admins and the CLI exchange them. */
@NullMarked
package io.leveret.model.timeline;

import org.jspecify.annotations.NullMarked;

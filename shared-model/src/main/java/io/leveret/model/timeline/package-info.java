/** The entries of the cluster timeline (an audit log), as exchanged between nodes, admin servers and the CLI. */
@NullMarked
package io.leveret.model.timeline;

import org.jspecify.annotations.NullMarked;

/** The cluster's timeline: each node records what it serves and sees, and has a copy of what the others record. */
@NullMarked
package io.leveret.node.control.timeline;

import org.jspecify.annotations.NullMarked;

/** The cluster's timeline: each node records its own requests and events, and copies those of the others. */
@NullMarked
package io.leveret.node.control.timeline;

import org.jspecify.annotations.NullMarked;

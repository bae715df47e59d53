/** The timeline, an audit and event log. Each node records its own entries and replicates those of the others. */
@NullMarked
package io.leveret.node.control.timeline;

import org.jspecify.annotations.NullMarked;

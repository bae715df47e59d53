/** Stores the log of recent discards, and exchanges it with the other nodes. */
@NullMarked
package io.leveret.node.control.discard;

import org.jspecify.annotations.NullMarked;

/** Logging: the destination, the level, and the buffer of recent lines. */
@NullMarked
package io.leveret.node.log;

import org.jspecify.annotations.NullMarked;

/** The log of the process: where it goes, its level, and its last lines. */
@NullMarked
package io.leveret.node.log;

import org.jspecify.annotations.NullMarked;

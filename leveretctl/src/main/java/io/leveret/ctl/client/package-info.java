/** Finds a node and calls its control API. A failure carries the exit code of the command. */
@NullMarked
package io.leveret.ctl.client;

import org.jspecify.annotations.NullMarked;

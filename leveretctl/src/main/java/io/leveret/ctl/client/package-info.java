/** Locates a node and calls its control API. Exceptions carry the command's exit code. */
@NullMarked
package io.leveret.ctl.client;

import org.jspecify.annotations.NullMarked;

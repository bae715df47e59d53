/** Commands for a node's process: its log, threads, plugins and environment. */
@NullMarked
package io.leveret.ctl.verb.process;

import org.jspecify.annotations.NullMarked;

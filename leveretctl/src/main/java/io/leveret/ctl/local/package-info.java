/** The program behind {@code bin/leveret}: a cluster of processes on this machine. */
@NullMarked
package io.leveret.ctl.local;

import org.jspecify.annotations.NullMarked;

/** Shared infrastructure: event loops, threads, clocks, randomness, alarms, fatal errors and atomic files. */
@NullMarked
package io.leveret.node.runtime;

import org.jspecify.annotations.NullMarked;

/** The only access to event loops, threads, clocks, randomness, alarms, fatal error handling and atomic files. */
@NullMarked
package io.leveret.node.runtime;

import org.jspecify.annotations.NullMarked;

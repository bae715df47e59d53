/**
 * Event loops, threads, clocks, randomness, alarms, fatal error handling and atomic files. Other packages access these
 * facilities only through this package.
 */
@NullMarked
package io.leveret.node.runtime;

import org.jspecify.annotations.NullMarked;

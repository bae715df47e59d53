/** Limits, back pressure, long queues, leaks, and the cost of a message. */
package io.leveret.system.capacity;

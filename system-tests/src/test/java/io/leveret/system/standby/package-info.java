/** A standby process that takes over the data directory of a node. */
package io.leveret.system.standby;

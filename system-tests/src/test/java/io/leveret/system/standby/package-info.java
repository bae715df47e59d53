/** A standby process that takes over the data folder of a node. */
package io.leveret.system.standby;

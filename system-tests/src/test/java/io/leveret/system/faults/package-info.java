/** Fault injection: kills, freezes, partitions and bad disks under load. */
package io.leveret.system.faults;

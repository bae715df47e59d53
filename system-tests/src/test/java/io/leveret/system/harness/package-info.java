/** Starts clusters of real processes, and gives them networks, disks and programs. It has no tests. */
package io.leveret.system.harness;

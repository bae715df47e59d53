/** Mistakes of an operator: wiped, swapped and restored disks, resets and forgotten nodes. */
package io.leveret.system.operator;

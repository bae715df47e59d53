/** Publishers and consumers that record what they do, and the checks of that history. It has no tests. */
package io.leveret.system.workload;

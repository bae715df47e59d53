/** Collects what the sources of all nodes find, and groups and ranks it into the list of problems. */
@NullMarked
package io.leveret.node.control.problems;

import org.jspecify.annotations.NullMarked;

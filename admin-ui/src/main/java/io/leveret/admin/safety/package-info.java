/** Computes the consequences of losing a node, as pure functions of the data that the nodes report. */
@NullMarked
package io.leveret.admin.safety;

import org.jspecify.annotations.NullMarked;

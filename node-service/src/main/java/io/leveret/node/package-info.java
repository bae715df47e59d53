/** The root package of a broker node, which creates and wires its components. */
@NullMarked
package io.leveret.node;

import org.jspecify.annotations.NullMarked;

/** The entry points of a broker node. */
@NullMarked
package io.leveret.node;

import org.jspecify.annotations.NullMarked;

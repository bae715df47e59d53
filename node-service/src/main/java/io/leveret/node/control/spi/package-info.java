/** The interfaces through which the control API accesses its node. */
@NullMarked
package io.leveret.node.control.spi;

import org.jspecify.annotations.NullMarked;

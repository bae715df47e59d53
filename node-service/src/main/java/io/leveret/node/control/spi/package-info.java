/** What the control API needs of its node. */
@NullMarked
package io.leveret.node.control.spi;

import org.jspecify.annotations.NullMarked;

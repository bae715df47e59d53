/** Moves messages from one queue to others on an operator's request: see docs/moving-messages.md. */
@NullMarked
package io.leveret.node.broker.move;

import org.jspecify.annotations.NullMarked;

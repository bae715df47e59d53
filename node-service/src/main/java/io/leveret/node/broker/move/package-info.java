/** Moves messages from one queue to others on an operator's request: see docs/operating/messages.md. */
@NullMarked
package io.leveret.node.broker.move;

import org.jspecify.annotations.NullMarked;
